#include "harness/compare/compare.h"

#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/compare/finished_runs.h"
#include "harness/signal_flag.h"
#include "harness/suite/executing/runner.h"
#include "harness/suite/planning/probe.h"
#include "harness/suite/recording/records.h"
#include "results/report/markup.h"
#include "results/stored/store.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

ExitCode compared_code(const std::string& verdict) {
  return exit_code(parse_outcome(verdict).value_or(RunOutcome::kFailed));
}

// Reads a finished target, or finds out what the machines allow for a new one.
Result<ComparedTarget> prepare_contender(Contender& contender, Console& console) {
  if (!contender.folder.empty()) return read_finished_target(contender.folder);
  if (auto programs = programs_of(target_spec(contender.request)); !programs)
    return programs.error();
  if (auto probed = probe_machines(contender.request, console); !probed) return probed.error();
  Certificate identity;
  identify_store(target_spec(contender.request), identity);
  return ComparedTarget{.store_version = identity.store_version};
}

Result<SuiteEnd> run_comparison(const ComparisonPlan& plan, const std::string& folder,
                                std::vector<ComparedTarget>& targets, Console& console) {
  // One run at a time, and no longer second attempt: either would bias the figures.
  SuiteOptions suite{.size = plan.runs.size(), .jobs = 1, .waits_for_hosts = true};
  suite.test_case = [&](size_t index) { return plan.runs[index].test_case; };
  suite.on_attempt = [&](const RunAttempt& attempt) {
    if (attempt.outcome() == RunOutcome::kInterrupted) return SuiteControl::kAbort;
    const ComparisonPlan::Run& planned = plan.runs[attempt.test_case];
    if (attempt.outcome() == RunOutcome::kFailed && !attempt.lost_host().empty()) {
      ++targets[planned.contender].lost_hosts;
      return SuiteControl::kContinue;
    }
    ComparedRun run{planned.scenario, attempt.word(), attempt.witness(), attempt.run_folder};
    run.role = planned.role;
    // The store need not survive the fault, but must be right until then.
    if (attempt.verdict && run.role == RunRole::kUnclaimed)
      if (const RunEvidence seen = evidence_of(*attempt.verdict); std::ranges::any_of(
              seen.findings, [&](const RunFinding& one) { return seen.precedes_all_faults(one); }))
        run.role = RunRole::kScenario;
    if (auto read = read_finished_run(run); !read && !is_violation(attempt.outcome())) {
      run.verdict = word_of(kExitHarness);
      run.witness = read.error().message;
    }
    targets[planned.contender].runs.push_back(std::move(run));
    return SuiteControl::kContinue;
  };
  return run_suite(suite, *make_process_executor(folder), console);
}

bool counts_for_verdict(const ComparedRun& run) {
  return run.role != RunRole::kUnclaimed || compared_code(run.verdict) == kExitHarness;
}

// Those that measure an open requirement; none if the exit code is settled.
std::set<std::string> scenarios_to_repeat(const TargetComparison& comparison, int repetitions_max,
                                          Console& console) {
  std::set<std::string> scenarios;
  std::string open;
  for (const ComparedTarget& target : comparison.targets) {
    for (const ComparedRun& run : target.runs)
      if (counts_for_verdict(run) &&
          worse(compared_code(run.verdict), kExitBlocked) == compared_code(run.verdict))
        return {};
    for (const RequirementResult& result : target.requirements) {
      if (!result.needs_more_samples() && !result.met()) return {};
      if (!result.needs_more_samples()) continue;
      scenarios.merge(target.scenarios_for(result.requirement.figure));
      open = fmt::format("{} is open for {}, at {}", result.requirement.text, target.name,
                         result.value_text());
    }
  }
  if (!scenarios.empty())
    console.note(report::printable(
        fmt::format("{}: repeating, up to --max-repetitions {}", open, repetitions_max)));
  return scenarios;
}

std::vector<double> throughputs_of(const std::vector<ComparedTarget>& targets) {
  std::vector<double> medians;
  for (const ComparedTarget& target : targets) {
    const Samples samples = figure_samples({}, target.repetitions({}));
    medians.push_back(samples.empty() ? 0 : spread_of(samples).median.value);
  }
  return medians;
}

// Sets the verdict, and makes the run folders relative so that the result can be moved.
void conclude_target(ComparedTarget& target, SuiteEnd end, const std::string& folder) {
  ExitCode code = end == SuiteEnd::kCompleted ? kExitValid : kExitInterrupted;
  if (end == SuiteEnd::kLostHost) code = kExitHarness;
  if (!target.verdict.empty()) code = compared_code(target.verdict);
  for (ComparedRun& run : target.runs) {
    if (counts_for_verdict(run)) code = worse(code, compared_code(run.verdict));
    std::error_code ignored;
    if (!run.folder.empty()) run.folder = std::filesystem::relative(run.folder, folder, ignored);
  }
  target.verdict = word_of(code);
}

// The worst run is worth a closer look. Without one, these short runs call for a certificate.
std::string command_after(const TargetComparison& comparison, const std::string& folder) {
  const ComparedRun* worst = nullptr;
  for (const ComparedTarget& target : comparison.targets) {
    const ComparedRun* run = target.deciding_run();
    if (run == nullptr || run->folder.empty()) continue;
    const ExitCode before = worst == nullptr ? kExitValid : compared_code(worst->verdict);
    if (worse(before, compared_code(run->verdict)) != before) worst = run;
  }
  if (worst != nullptr) {
    const bool violated = is_violation(parse_outcome(worst->verdict).value_or(RunOutcome::kFailed));
    const auto path = (std::filesystem::path(folder) / worst->folder).lexically_normal();
    return shell_line({"assay", violated ? "shrink" : "explain", path});
  }
  for (const ComparedRun& run : comparison.targets.back().runs)
    if (const std::string store(run.spec.text_or("target", "")); !store.empty())
      return shell_line({"assay", "certify", "--target", store});
  return "assay doctor";
}

ExitCode publish_comparison(const TargetComparison& comparison, const std::string& folder,
                            Console& console) {
  ExitCode code = kExitValid;
  for (const ComparedTarget& target : comparison.targets)
    code = worse(code, compared_code(target.verdict));
  const std::string json = pretty_json(comparison_to_value(comparison));
  auto written = write_file(folder + "/comparison.json", json);
  if (written) written = write_file(folder + "/summary.md", comparison_markdown(comparison));
  if (written) written = write_file(folder + "/comparison.html", comparison_html(comparison));
  const std::string end = fmt::format("{}Verdict: {}{}\nNext: {}",
                                      written ? "Report: " + folder + "/comparison.html\n" : "",
                                      report::printable(comparison_verdicts(comparison)),
                                      console.verbose() ? "" : ". Add -v for all metrics.",
                                      report::printable(command_after(comparison, folder)));
  const TextOptions screen = console.text_options();
  console.say(comparison_summary_text(comparison, screen) + end,
              comparison_text(comparison, screen) + end);
  if (console.json()) std::fputs(json.c_str(), stdout);
  if (!written) {
    console.error(written.error().message);
    code = worse(code, kExitHarness);
  }
  for (const ComparedTarget& target : comparison.targets) {
    const Fulfilment worst = worst_of(target.requirements);
    if (worst == Fulfilment::kUndecided) code = worse(code, kExitUnknown);
    code = with_requirements(code, worst != Fulfilment::kMissed);
  }
  return code;
}

}  // namespace

Result<ExitCode> compare_targets(const CompareOptions& options, Console& console) {
  auto contenders = find_contenders(options);
  if (!contenders) return contenders.error();
  // Bad input is reported before any machine is contacted.
  const auto unprobed = plan_comparison(*contenders);
  if (!unprobed) return unprobed.error();
  const auto rates = curve_rates(options);
  if (!rates) return rates.error();
  if (!rates->empty() && options.rates && plan_curve(*unprobed, {OfferedRate{1}}, {}).runs.empty())
    return input_error("--rates: expected a profile with a scenario without faults, found none");
  std::vector<ComparedTarget> targets;
  for (Contender& contender : *contenders) {
    auto target = prepare_contender(contender, console);
    if (!target) return target.error();
    target->name = contender.name;
    targets.push_back(std::move(*target));
  }
  const auto plan = plan_comparison(*contenders);
  if (!plan) return plan.error();
  for (size_t i = 0; i < targets.size(); ++i)
    if (!plan->skipped[i].empty()) targets[i].skipped = plan->skipped[i];

  const uint64_t seed = contenders->front().request.seed;
  const auto folder = make_new_folder(
      std::filesystem::absolute(options.out).lexically_normal() /
      run_folder_name({targets[0].name, "vs", targets[1].name, seed}, std::time(nullptr)));
  if (!folder) return folder.error();
  if (!plan->runs.empty()) console.note(fmt::format("seed {}, folder {}", seed, *folder));
  const SignalFlag signals;  // also between two batches of runs
  auto end = run_comparison(*plan, *folder, targets, console);
  const auto goes_on = [&] { return end && *end == SuiteEnd::kCompleted && !plan->runs.empty(); };
  if (goes_on())
    end = run_comparison(plan_curve(*plan, *rates, throughputs_of(targets)), *folder, targets,
                         console);
  for (int round = contenders->front().request.profile.rounds.value_or(1);
       round < options.repetitions_max && goes_on(); ++round) {
    const auto more =
        plan_repetition(*contenders, round,
                        scenarios_to_repeat(make_comparison(targets, options.requirements),
                                            options.repetitions_max, console));
    if (!more) return more.error();
    if (more->runs.empty()) break;
    end = run_comparison(*more, *folder, targets, console);
  }
  if (!end) return end.error();
  for (ComparedTarget& target : targets) conclude_target(target, *end, *folder);
  return publish_comparison(make_comparison(std::move(targets), options.requirements), *folder,
                            console);
}

}  // namespace assay
