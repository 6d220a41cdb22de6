#include "harness/suite/series.h"

#include <cctype>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/suite/executing/runner.h"
#include "results/assessment/assess.h"
#include "results/measure/requirement.h"

namespace assay {
namespace {

// "seed 7    VALID       20412 ok 312 fail 57 info  reason  results/runs/..."
std::string series_line(const std::string& id, const RunAttempt& attempt) {
  std::string verdict = attempt.word();
  for (char& c : verdict) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  std::string line = fmt::format("{:<9} {:<11} ", id, verdict);
  if (const Value& operations = attempt.printed["operations"]; operations.is_object())
    line += fmt::format("{} ok {} fail {} info  ", operations.int_or("ok", 0),
                        operations.int_or("fail", 0), operations.int_or("info", 0));
  line += attempt.reason;
  if (attempt.code != kExitValid)
    line += fmt::format("  {}", attempt.printed.text_or("run_folder", ""));
  return line;
}

}  // namespace

SeriesResult run_series(const SeriesOptions& options, Console& console) {
  SeriesResult result;
  Value::Array runs;
  std::vector<RunEvidence> failed_runs;
  SuiteOptions suite{.size = options.size, .test_case = options.test_case, .jobs = options.jobs};
  suite.on_attempt = [&](const RunAttempt& attempt) {
    ++result.finished;
    ++result.verdicts[attempt.word()];
    console.say(series_line(options.test_case(attempt.test_case).id, attempt));
    for (const RequirementResult& required :
         requirements_from_value(attempt.printed["requirements"]))
      if (!required.met()) console.say("  " + required.line());
    if (console.json()) runs.push_back(attempt.printed);
    bool known = false;
    ExitCode code = attempt.code;
    if (is_violation(attempt.outcome()) && attempt.verdict) {
      const RunEvidence& run = failed_runs.emplace_back(attempt.evidence());
      const RunEvidence rest = without_excused(run, options.known_failures);
      known = rest.findings.empty();
      // A recheck does not know the known failures.
      if (known && attempt.rechecked && code == exit_code(run.outcome()))
        code = with_requirements(exit_code(rest.outcome()),
                                 all_met(requirements_from_value(attempt.printed["requirements"])));
    }
    result.worst = worse(result.worst, code);
    const bool stop =
        (attempt.outcome() == options.stop_on && !known) || attempt.code == kExitBadInput;
    return stop ? SuiteControl::kDrain : SuiteControl::kContinue;
  };
  const auto end = run_suite(suite, *make_process_executor(""), console);
  if (!end) {
    console.error(end.error().message);
    result.worst = worse(result.worst, kExitHarness);
  } else if (*end == SuiteEnd::kInterrupted) {
    result.worst = worse(result.worst, kExitInterrupted);
  }

  std::string summary = fmt::format("{} of {} runs:", result.finished, options.size);
  Value::Object verdicts;
  for (const auto& [verdict, count] : result.verdicts) {
    summary += fmt::format(" {} {}", count, verdict);
    verdicts.emplace_back(Symbol(verdict), Value(count));
  }
  const FailureSummary failures = summarize_failures(failed_runs, options.known_failures);
  console.say(failures_text(failures) + summary);
  if (console.json()) {
    const Value all = Value::object({{Symbol("exit_code"), Value(static_cast<int>(result.worst))},
                                     {Symbol("verdicts"), Value::object(std::move(verdicts))},
                                     {Symbol("failures"), failures_to_value(failures)},
                                     {Symbol("runs"), Value::array(std::move(runs))}});
    std::fputs(pretty_json(all).c_str(), stdout);
  }
  return result;
}

}  // namespace assay
