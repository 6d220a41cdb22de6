#include "harness/suite/recording/recurrence.h"

#include <algorithm>
#include <cmath>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "results/assessment/assess.h"
#include "results/report/markup.h"

namespace assay {
namespace {

constexpr double kChanceOfMissingMax = 0.01;
constexpr int64_t kRunsWithoutRate = 30, kRunsMax = 1000;
constexpr int64_t kUncountedMin = 5;  // before it gives up

int64_t runs_needed(const RecurrenceOptions& options) {
  if (options.times) return *options.times;
  if (options.measured.same == 0) return kRunsWithoutRate;
  int64_t runs = 1;
  while (runs < kRunsMax && chance_of_missing(options.measured, runs) > kChanceOfMissingMax) ++runs;
  return runs;
}

// Why a run without the failure could not have shown it; empty if it could. A vacuous run counts,
// because a shrunk spec is too short for a valid verdict.
std::string missed_opportunity(const RunAttempt& attempt, const RecurrenceOptions& options) {
  const RunEvidence run = without_excused(attempt.evidence(), options.known);
  if (run.completion == Status::kFailed) return "the harness failed: " + attempt.reason;
  if (!run.findings.empty()) return "another failure may hide it: " + run.findings[0].name();
  if (run.completion >= Status::kUnknown) return "undecided: " + run.reason;
  if (attempt.printed["operations"]["ok"] == Value(0)) return "no operation succeeded";
  for (const std::string& kind : options.faults) {
    const auto tally = std::ranges::find(run.faults, kind, &FaultTally::kind);
    if (tally == run.faults.end() || tally->took_effect == 0) return "no " + kind + " took effect";
  }
  return "";
}

}  // namespace

FailureTally rate_from_value(const Value& value) {
  const int64_t runs = value.int_or("runs", 0);
  return {runs, std::min(runs, value.int_or("reproduced", 0))};
}

double chance_of_missing(const FailureTally& measured, int64_t runs) {
  double chance = 1;
  for (int64_t i = 1; i <= runs; ++i)
    chance *= static_cast<double>(measured.runs - measured.same + i) /
              static_cast<double>(measured.runs + i + 1);
  return chance;
}

Result<Recurrence> look_for_failure(const RecurrenceOptions& options, Executor& executor,
                                    Console& console) {
  const int64_t needed = runs_needed(options);
  // A seed repeats a real run's faults. In the simulator it repeats the whole run.
  const bool is_exact = options.spec.backend == BackendKind::kSim;
  Recurrence result;
  SuiteOptions suite{.size = static_cast<size_t>(4 * needed + kUncountedMin), .jobs = options.jobs};
  suite.test_case = [&](size_t index) {
    TestCase test_case{fmt::format("run-{}", index + 1), options.spec};
    if (is_exact) test_case.spec.seed = options.spec.seed.value_or(0) + index;
    return test_case;
  };
  suite.on_attempt = [&](const RunAttempt& attempt) {
    if (attempt.outcome() == RunOutcome::kInterrupted) return SuiteControl::kDrain;
    const RunEvidence run = attempt.evidence();
    const bool shows = shows_failure(run, options.fingerprint);
    if (const std::string why = shows ? "" : missed_opportunity(attempt, options); !why.empty()) {
      ++result.uncounted;
      result.why_uncounted = why;
      console.note(report::printable("not counted: " + why));
      return result.uncounted >= kUncountedMin + 3 * result.counted.runs ? SuiteControl::kDrain
                                                                         : SuiteControl::kContinue;
    }
    result.counted.add(run, options.fingerprint);
    if (!is_exact || attempt.test_case > 0) result.sample.add(run, options.fingerprint);
    console.note(
        fmt::format("[{}/{}] {}", result.counted.runs, needed, shows ? "seen" : "not seen"));
    // Failing runs may take longer, so those under way are not cut off.
    return result.counted.runs >= needed || (shows && !options.times) ? SuiteControl::kDrain
                                                                      : SuiteControl::kContinue;
  };
  Console quiet({.verbosity = -1});
  if (const auto end = run_suite(suite, executor, quiet); !end) return end.error();
  if (result.counted.runs >= needed) result.presence = Presence::kGone;
  if (result.counted.same > 0) result.presence = Presence::kThere;
  return result;
}

std::string recurrence_text(const Recurrence& result, const FailureTally& measured) {
  const std::string runs = counted(result.counted.runs, "run", "runs");
  if (result.presence == Presence::kThere)
    return fmt::format("still there, in {} of {}: {}", result.counted.same, runs,
                       result.counted.example);
  const std::string rest =
      result.uncounted == 0
          ? ""
          : fmt::format("; {} did not count ({})", result.uncounted, result.why_uncounted);
  if (result.presence == Presence::kUndecided) return "cannot tell after " + runs + rest;
  if (measured.same > 0)
    return fmt::format(
        "not seen in {}; it showed in {} of {} before, so it would have shown with {:.1f}% "
        "confidence{}",
        runs, measured.same, measured.runs,
        std::min(99.9, 100 * (1 - chance_of_missing(measured, result.counted.runs))), rest);
  return fmt::format(
      "not seen in {}; its rate was not measured, and one below {:.0f}% may have been missed{}",
      runs,
      std::ceil(100 * (1 - std::pow(kChanceOfMissingMax,
                                    1.0 / static_cast<double>(result.counted.runs)))),
      rest);
}

}  // namespace assay
