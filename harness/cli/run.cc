#include <filesystem>

#include "harness/cli/rerun.h"
#include "harness/cli/run_plan.h"
#include "harness/cli/tested_build.h"
#include "harness/cli/verbs.h"
#include "harness/pipeline.h"
#include "harness/plan/deadline.h"
#include "harness/plan/describe.h"
#include "harness/plan/sealed_settings.h"
#include "harness/suite/planning/case_fitter.h"
#include "harness/suite/planning/probe.h"
#include "harness/suite/planning/unmatched_names.h"
#include "harness/suite/series.h"
#include "targets/backends/process/local/private_net.h"

namespace assay {

static ConsoleOptions options_of(const Voice& voice) {
  return {.json = voice.json, .verbosity = voice.verbosity, .color = voice.color};
}

std::optional<Plan> loopback_fallback(TestSpec spec, Console& console) {
  spec.net = NetMode::kLoopback;
  auto plan = make_plan(spec);
  if (!plan || !plan->starts_nodes) return std::nullopt;
  const std::string obstacle = sandbox_obstacle();
  if (obstacle.empty()) return std::nullopt;
  console.note("no namespace sandbox (" + obstacle + "): using --net loopback");
  return std::move(*plan);
}

// Those that a certificate would inject here.
static Result<std::vector<FaultSpec>> faults_for_soak(const Plan& plan, const TestSpec& asked, Console& console) {
  if (!plan.starts_nodes) return std::vector<FaultSpec>();
  CertifyRequest request;
  request.target = plan.spec.target;
  request.settings = asked.set;
  request.backend = asked.backend;
  request.hosts = asked.hosts;
  request.nodes = static_cast<int>(plan.layout.nodes.size());
  request.bin_dir = asked.bin_dir;
  if (asked.hosts.empty() && asked.net != NetMode::kPrivate) request.net = name_of(asked.net);
  if (auto probed = probe_machines(request, console); !probed) return probed.error();
  const auto fitter = CaseFitter::make(request);
  if (!fitter) return fitter.error();
  return fitter->possible_faults();
}

int run_verb(RunArgs args) {
  if (args.seeds && args.spec.leave_running)
    return fail(input_error("--leave-running cannot be used with --seeds"));
  if (args.seeds && args.plan) return fail(input_error("--plan cannot be used with --seeds: give one --seed"));
  if (args.jobs > 1 && !args.spec.hosts.empty())
    return fail(input_error("--hosts requires --jobs 1 because runs share the hosts' network, found " +
                            std::to_string(args.jobs)));
  const auto known = read_known_failures(args.known_failures, std::time(nullptr));
  if (!known) return fail(known.error());
  if (!args.known_failures.empty()) {
    if (!args.spec.expect.empty()) return fail(input_error("--known-failures cannot be used with --expect"));
    args.forwarded.push_back("--known-failures=" + args.known_failures);
  }
  if (auto sealed = seal_settings(args.spec.target, args.spec.set); !sealed)
    return fail(sealed.error());
  if (args.spec.bin_dir.empty()) args.spec.bin_dir = own_folder();
  args.spec.bin_dir = std::filesystem::absolute(args.spec.bin_dir).lexically_normal().string();
  Console console(options_of(args.voice));
  if (args.spec.soak && !args.spec.nemesis) {
    TestSpec bare = args.spec;
    std::erase_if(bare.set, [&](const auto& setting) { return setting.first.starts_with(bare.workload + "."); });
    const auto trial = make_trial_plan(bare);
    auto faults = trial ? faults_for_soak(*trial, bare, console) : trial.error();
    if (!faults) return fail(faults.error());
    args.spec.nemesis = std::move(*faults);
    args.spec.thresholds.emplace("faults_reached", 0);
  }
  auto plan = make_plan(args.spec);
  if (!plan) return fail(plan.error());
  if (!args.net_chosen && plan->in_private_net()) {
    if (auto fallback = loopback_fallback(args.spec, console)) {
      *plan = std::move(*fallback);
      args.forwarded.emplace_back("--net=loopback");
    }
  }
  if (const std::string warning = deadline_warning(plan->spec); !warning.empty()) console.note(warning);
  for (const auto& warnings : {plan->warnings, unmatched_fingerprints(*known)})
    for (const std::string& line : warnings) console.note("warning: " + line);
  if (args.plan) {
    print_run_plan(*plan, console);
    return kExitValid;
  }
  if (!args.seeds)
    return run_pipeline(*plan, command_to_store(args.arguments, args.spec.set), console, *known, args.name);
  if (!args.name.empty()) args.forwarded.push_back("--name=" + args.name);

  SeriesOptions series{.size = args.seeds->second - args.seeds->first + 1,
                       .jobs = args.jobs,
                       .stop_on = parse_outcome(args.stop_on.value_or(""))};
  series.known_failures = *known;
  series.test_case = [&args, first = args.seeds->first](size_t index) {
    const std::string seed = std::to_string(first + index);
    TestCase test_case{"seed " + seed, args.spec, args.forwarded};
    test_case.arguments.push_back("--seed=" + seed);
    return test_case;
  };
  return run_series(series, console).worst;
}

int rerun_verb(const RerunArgs& args) {
  Console console(options_of(args.voice));
  const auto run = open_stored_run(args.run);
  if (!run) return fail(run.error());
  const RunFolder* folder = &run->folder;
  auto stored = spec_to_repeat(*folder, args.changes);
  if (!stored) return fail(stored.error());
  TestSpec& spec = *stored;
  spec.out = run->suite_folder() ? kDefaultRuns : std::filesystem::path(folder->path()).parent_path();
  if (!args.out.empty()) spec.out = args.out;
  auto plan = make_plan(spec);
  if (!plan) return fail(plan.error());
  if (auto printed = print_build_under_test(*folder, *plan, console); !printed) return fail(printed.error());
  if (auto here = expect_this_checkout(*plan); !here) console.note("warning: " + here.error().message);
  if (args.times.value_or(1) == 1)
    return run_pipeline(*plan, command_to_store(args.arguments, spec.set), console);

  auto verdict = folder->read_verdict();
  if (!verdict) return fail(verdict.error());
  SeriesOptions series{.size = static_cast<size_t>(*args.times)};
  std::vector<std::string> arguments = {std::filesystem::absolute(folder->spec_path()), "--out=" + spec.out,
                                        "--bin-dir=" + spec.bin_dir};
  for (const auto& [option, value] : args.changes)
    if (option != "bin-dir") arguments.push_back("--" + option + "=" + value);
  series.test_case = [&](size_t index) { return TestCase{"run " + std::to_string(index + 1), spec, arguments}; };
  const SeriesResult result = run_series(series, console);
  const std::string_view word = to_string(verdict->word());
  int same = 0;
  for (const auto& [seen, count] : result.verdicts) same += seen == word ? count : 0;
  console.say("reproduced " + std::to_string(same) + " of " + std::to_string(result.finished) +
              " (" + std::string(word) + ")");
  return result.worst;
}

}  // namespace assay
