// `assay rerun --reproduce`.
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/cli/rerun.h"
#include "harness/cli/tested_build.h"
#include "harness/plan/describe.h"
#include "harness/plan/sealed_settings.h"
#include "results/assessment/triage.h"
#include "results/files/files.h"
#include "results/report/markup.h"

namespace assay {
namespace {

constexpr int kExitSkip = 125;  // `git bisect run` tries another commit; above 127 it stops

// With only those options of the command line that choose the build.
bool can_repeat_as_stored(const StoredRun& run, SpecChanges changes) {
  std::erase_if(changes, [](const auto& change) {
    return change.first != "target" && change.first != "bin-dir";
  });
  const auto spec = spec_to_repeat(run.folder, changes);
  return spec && make_plan(*spec);
}

Result<TestSpec> spec_for_this_build(const RerunArgs& args, const StoredRun& run,
                                     Console& console) {
  TestSpec checked;
  if (auto read = read_spec(run.folder.spec_path(), checked); !read) return read.error();
  for (const auto& [option, value] : args.changes)
    if (auto set = set_option(checked, option, value); !set) return set.error();
  if (auto sealed = seal_settings(checked.target, checked.set); !sealed) return sealed.error();
  auto spec = spec_to_repeat(run.folder, args.changes);
  const auto plan = spec ? make_plan(*spec) : spec.error();
  if (!plan && can_repeat_as_stored(run, args.changes)) return plan.error();
  // An older commit may lack the description or a setting, which must not end a bisection.
  if (!plan)
    return environment_error(
        report::printable("this build cannot repeat the run: " + plan.error().message));
  if (auto here = expect_this_checkout(*plan); !here) {
    if (args.changes.empty()) return here.error();
    console.error(report::printable("warning: " + here.error().message));
  }
  if (auto printed = print_build_under_test(run.folder, *plan, console); !printed)
    return printed.error();
  return spec;
}

Result<RecurrenceOptions> recurrence_options(const RerunArgs& args, const StoredRun& run,
                                             Console& console) {
  const auto failure = run.finding(args.fingerprint);
  if (!failure) return failure.error();
  const auto known = read_known_failures(args.known_failures, std::time(nullptr));
  if (!known) return known.error();
  auto spec = spec_for_this_build(args, run, console);
  if (!spec) return spec.error();
  spec->expect.clear();
  spec->set.erase("sim.trace");
  spec->fail_fast = false;  // the first anomaly may be another one
  const auto jobs = jobs_to_repeat(*spec, args.jobs);
  if (!jobs) return jobs.error();
  const auto verdict = run.folder.read_verdict();
  if (!verdict) return verdict.error();
  return RecurrenceOptions{
      .spec = *spec,
      .fingerprint = failure->fingerprint,
      .known = *known,
      .faults = faults_before(*failure, evidence_of(*verdict)),
      .measured = failure->fingerprint == run.fingerprint ? run.rate : FailureTally{},
      .times = args.times,
      .jobs = *jobs};
}

Value rate_document(const std::string& fingerprint, const FailureTally& rate,
                    Value::Object more = {}) {
  more.insert(more.begin(), {{Symbol("version"), 1},
                             {Symbol("fingerprint"), fingerprint},
                             {Symbol("runs"), rate.runs},
                             {Symbol("reproduced"), rate.same}});
  return Value::object(std::move(more));
}

Result<int> reproduce(const RerunArgs& args, Console& console) {
  const auto run = open_stored_run(args.run, args.fingerprint);
  if (!run) return run.error();
  auto options = recurrence_options(args, *run, console);
  if (!options) return options.error();
  const std::string& name = options->fingerprint;
  const std::string folder =
      std::filesystem::absolute(args.out.empty() ? "results/reruns" : args.out) /
      fmt::format("{}-{}", run->folder.name(),
                  hash_text(name).substr(std::string_view("sha256:").size(), 8));
  const std::string rate_file = folder + "/rate.json";
  if (std::error_code ignored; std::filesystem::exists(rate_file, ignored)) {
    const auto stored = read_document(rate_file, "failure-rate");
    if (!stored) return stored.error();
    options->measured = rate_from_value(*stored);
  }
  const auto executor = make_process_executor(folder);
  const auto result = look_for_failure(*options, *executor, console);
  if (!result) return result.error();

  const FailureTally before = options->measured;
  const std::string text = recurrence_text(*result, before);
  console.say(report::printable(name + ": " + text));
  int code = result->presence == Presence::kGone ? kExitValid : kExitSkip;
  if (executor->interrupted()) code = kExitInterrupted;
  if (result->presence == Presence::kThere) {
    code = kExitInvalid;
    const FailureTally sum{before.runs + result->sample.runs, before.same + result->sample.same};
    if (const auto written = write_file(rate_file, pretty_json(rate_document(name, sum))); !written)
      console.error(written.error().message);
  }
  if (console.json())
    fmt::print("{}", pretty_json(rate_document(name, result->counted,
                                               {{Symbol("uncounted"), result->uncounted},
                                                {Symbol("example"), result->counted.example},
                                                {Symbol("reason"), text},
                                                {Symbol("exit_code"), code}})));
  return code;
}

}  // namespace

int reproduce_verb(const RerunArgs& args) {
  Console console({.json = args.voice.json, .verbosity = args.voice.verbosity});
  const auto code = reproduce(args, console);
  if (code) return *code;
  return fail(code.error()) == kExitHarness ? kExitSkip : kExitBadInput;
}

}  // namespace assay
