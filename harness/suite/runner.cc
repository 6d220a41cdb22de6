#include "harness/suite/runner.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "checkers/history/formatting.h"
#include "harness/suite/machine_load.h"
#include "nemesis/nemesis.h"
#include "results/files.h"
#include "results/report/markup.h"

namespace assay {
namespace {

constexpr size_t kWitnessShown = 80;  // characters in a progress line

bool is_safety_undecided(const RunAttempt& attempt) {
  return attempt.outcome() == RunOutcome::kUnknown &&
         (!attempt.verdict || attempt.verdict->safety == Safety::kUnknown);
}

bool needs_recheck(const RunAttempt& attempt) {
  return is_safety_undecided(attempt) && attempt.verdict && !attempt.rechecked;
}

bool failed_on_full_disk(const TestCase& test_case, const RunAttempt& attempt) {
  if (attempt.outcome() != RunOutcome::kFailed || !reports_full_disk(attempt.reason)) return false;
  // Under a disk-full fault, an unrelated failure can quote the injected error from a node's log.
  const auto& faults = test_case.spec.nemesis;
  const auto is_disk_full = [](const FaultSpec& fault) {
    const Nemesis* nemesis = find_nemesis(fault.kind);
    return nemesis != nullptr && nemesis->traits().effect == FaultEffect::kDiskFull;
  };
  return !faults || std::none_of(faults->begin(), faults->end(), is_disk_full) ||
         attempt.reason.starts_with("disk full") || attempt.reason.starts_with("cannot write");
}

class SuiteRunner {
 public:
  SuiteRunner(const SuiteOptions& options, Executor& executor, Console& console)
      : options_(options), executor_(executor), console_(console) {}

  Result<SuiteEnd> run() {
    while (true) {
      for (; !stopping() && next_ < options_.size && has_room(); ++next_)
        begin(options_.order.empty() ? next_ : options_.order[next_]);
      if (running_.empty()) break;
      if (executor_.interrupted()) executor_.cancel();
      if (executor_.now() > options_.deadline) executor_.cancel_queued();
      if (const auto attempt = executor_.wait()) finish(*attempt);
    }
    if (error_) return *error_;
    return executor_.interrupted() ? SuiteEnd::kInterrupted : end_;
  }

 private:
  struct Active {
    TestCase test_case;
    Nanos since;
  };

  bool stopping() const { return end_ == SuiteEnd::kStopped || error_ || executor_.interrupted(); }

  bool has_room() const {
    return std::ssize(running_) < options_.jobs.most &&
           (running_.empty() || !options_.jobs.by_load || executor_.has_room());
  }

  bool needs_retry(const TestCase& test_case, const RunAttempt& attempt) const {
    const RunOutcome outcome = attempt.outcome();
    if (outcome == RunOutcome::kFailed || outcome == RunOutcome::kInterrupted) return false;
    if (!test_case.negative_control && (is_violation(outcome) || is_safety_undecided(attempt)))
      return false;
    return attempt.number < options_.attempts_max && options_.lacks_evidence(attempt);
  }

  void begin(size_t index) {
    const TestCase test_case = options_.test_case(index);
    const auto previous = options_.previous ? options_.previous(index) : std::nullopt;
    if (!previous) {
      const Nanos at_least =
          test_case.spec.backend == BackendKind::kSim ? Nanos{} : test_case.spec.time_limit;
      if (executor_.now() + std::max(at_least, mean_time()) <= options_.deadline)
        return start(test_case, {.test_case = index});
      end_ = SuiteEnd::kOutOfTime;
    } else if (needs_recheck(*previous)) {
      return recheck(test_case, *previous);
    } else if (previous->outcome() == RunOutcome::kFailed || needs_retry(test_case, *previous)) {
      return start(test_case, {.test_case = index, .number = previous->number + 1});
    }
    ++done_;
  }

  void start(const TestCase& test_case, const RunAttempt& attempt) {
    TestCase longer = test_case;
    const int factor = std::min(attempt.number, options_.attempts_max);
    longer.spec.time_limit = longer.spec.time_limit * factor;
    longer.spec.deadline = longer.spec.deadline * factor;
    longer.spec.min_faults *= factor;
    track(executor_.start(longer, attempt), test_case, attempt);
  }

  void recheck(const TestCase& test_case, const RunAttempt& attempt) {
    console_.note(fmt::format("{}: undecided, checking its history again for up to {}",
                              test_case.id, format_duration(kRecheckBudget)));
    track(executor_.recheck(test_case, attempt), test_case, attempt);
  }

  void track(const Result<void>& started, const TestCase& test_case, const RunAttempt& attempt) {
    if (started) {
      running_[attempt.test_case] = {test_case, executor_.now()};
    } else {
      error_ = started.error();
    }
  }

  void finish(const RunAttempt& attempt) {
    const TestCase test_case = std::move(running_.extract(attempt.test_case).mapped().test_case);
    if (needs_recheck(attempt) && !stopping()) {
      recheck(test_case, attempt);
      if (!error_) return;
    }
    const SuiteControl control = options_.on_attempt(attempt);
    if (control != SuiteControl::kContinue) end_ = SuiteEnd::kStopped;
    if (control == SuiteControl::kAbort) executor_.cancel();
    if (failed_on_full_disk(test_case, attempt)) {
      error_ = environment_error(fmt::format("stopped at {}: {}", test_case.id, attempt.reason));
      return executor_.cancel();
    }
    if (attempt.outcome() == RunOutcome::kInterrupted) {
      if (!stopping() && executor_.now() > options_.deadline) end_ = SuiteEnd::kOutOfTime;
      return;
    }

    ++attempts_;
    time_spent_ += attempt.took;
    const bool retry = !stopping() && needs_retry(test_case, attempt);
    if (retry) start(test_case, {.test_case = attempt.test_case, .number = attempt.number + 1});
    if (!retry) ++done_;
    console_.note(progress_line(test_case, attempt) + (retry ? " (retrying for longer)" : ""));
  }

  Nanos mean_time() const { return time_spent_ / std::max<int64_t>(1, attempts_); }

  Nanos time_left() const {
    Nanos work = mean_time() * static_cast<int64_t>(options_.size - next_);
    for (const auto& [index, active] : running_)
      work += std::max(Nanos{}, active.since + mean_time() - executor_.now());
    const int64_t jobs = options_.jobs.by_load ? std::ssize(running_) + 1 : options_.jobs.most;
    return work / std::min<int64_t>(jobs, static_cast<int64_t>(options_.size - done_));
  }

  std::string progress_line(const TestCase& test_case, const RunAttempt& attempt) const {
    std::string line = fmt::format("[{}{}{}/{}", options_.label, options_.label.empty() ? "" : ", ",
                                   done_, options_.size);
    if (done_ < options_.size && !stopping()) {
      const int64_t left = time_left() / seconds(1) + 1;
      line += fmt::format(", {}:{:02} left", left / 60, left % 60);
    }
    const bool detected = test_case.negative_control && is_violation(attempt.outcome()) &&
                          !stopping() && !options_.lacks_evidence(attempt);
    line += fmt::format("] {}: {} in {}", test_case.id,
                        detected ? "detected, as expected," : attempt.word(),
                        format_point(attempt.took));
    if (attempt.number > 1) line += fmt::format(" (attempt {})", attempt.number);
    // A failure's message is its only record on the terminal; a witness is also in the result.
    const bool whole = console_.verbose() || attempt.outcome() == RunOutcome::kFailed;
    if (attempt.outcome() != RunOutcome::kValid && (whole || !detected))
      line +=
          ": " + (whole ? attempt.witness() : report::shortened(attempt.witness(), kWitnessShown));
    return report::printable(line);
  }

  const SuiteOptions& options_;
  Executor& executor_;
  Console& console_;
  std::map<size_t, Active> running_;
  size_t next_ = 0;
  size_t done_ = 0;
  int64_t attempts_ = 0;
  Nanos time_spent_;
  SuiteEnd end_ = SuiteEnd::kCompleted;
  std::optional<Error> error_;
};

}  // namespace

Jobs Jobs::automatic(BackendKind backend, double per_core_max) {
  const bool simulated = backend == BackendKind::kSim;
  const auto cores = static_cast<double>(usable_cpus().size());
  Jobs jobs(std::max(1, static_cast<int>(std::lround((simulated ? 1 : per_core_max) * cores))));
  jobs.by_load = !simulated && jobs.most > 1;
  return jobs;
}

std::string Jobs::text() const {
  return by_load ? fmt::format("up to {} at a time, as the machine's load allows", most)
                 : fmt::format("{} at a time", most);
}

bool is_inconclusive(const RunAttempt& attempt) {
  return attempt.outcome() == RunOutcome::kVacuous || attempt.outcome() == RunOutcome::kUnknown;
}

Result<SuiteEnd> run_suite(const SuiteOptions& options, Executor& executor, Console& console) {
  return SuiteRunner(options, executor, console).run();
}

}  // namespace assay
