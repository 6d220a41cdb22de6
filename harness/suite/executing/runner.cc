#include "harness/suite/executing/runner.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/history/episode_lines.h"
#include "harness/suite/executing/machine_load.h"
#include "nemesis/nemesis.h"
#include "results/files/files.h"
#include "results/report/markup.h"

namespace assay {
namespace {

constexpr Nanos kSilenceMax = seconds(25);
constexpr Nanos kLostHostPatience = seconds(600);
constexpr int kHostLossesMax = 3;  // in one test case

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
    return nemesis != nullptr && nemesis->traits().fails_calls();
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
      while (!stopping() && has_room() && begin_next()) {
      }
      if (running_.empty()) break;
      explain_wait();
      if (!stopping()) options_.on_wait();
      if (executor_.interrupted() || is_past_limit()) executor_.cancel();
      if (const auto attempt = executor_.wait()) finish(*attempt);
      if (executor_.now() - last_line_ >= kSilenceMax && !running_.empty()) show(running_text());
    }
    if (error_) return *error_;
    if (executor_.interrupted()) return SuiteEnd::kInterrupted;
    if (stopped_) return lacks_host_ ? SuiteEnd::kLostHost : SuiteEnd::kStopped;
    const bool is_cut_short = options_.size == SIZE_MAX ? is_past_limit() : done_ < options_.size;
    return is_cut_short ? SuiteEnd::kOutOfTime : SuiteEnd::kCompleted;
  }

 private:
  struct Active {
    TestCase test_case;
    Nanos since;
  };

  bool is_past_limit() const { return executor_.now() >= options_.limit; }
  bool stopping() const { return stopped_ || error_ || executor_.interrupted() || is_past_limit(); }

  bool has_room() const {
    return std::ssize(running_) < options_.jobs.most &&
           (running_.empty() ||
            (!options_.runs_singly() && (!options_.jobs.by_load || executor_.has_room())));
  }

  // Once the number of runs has been the same for a while, and again if it halves.
  void explain_wait() {
    constexpr Nanos kSteady = seconds(3);
    if (std::exchange(steady_runs_, running_.size()) != running_.size())
      steady_since_ = executor_.now();
    if (!options_.jobs.by_load || stopping() || !has_more_ ||
        std::ssize(running_) == options_.jobs.most || running_.size() > explained_runs_ / 2 ||
        executor_.now() - steady_since_ < kSteady)
      return;
    if (const std::string limit = executor_.limit(); !limit.empty()) {
      explained_runs_ = running_.size();
      show(fmt::format("{} at a time, because {} (--jobs overrides this)", running_.size(), limit));
    }
  }

  void explain_rate(const RunAttempt& attempt) {
    if (const Verdict* coverage = attempt.verdict ? attempt.verdict->find("coverage") : nullptr)
      for (const auto& [name, text] : coverage->facts)
        if (name == kRateLimitLine && !std::exchange(explained_rate_, true))
          show("not tested at " + text + "; each run measures this anew", true);
  }

  // False: the suite ends.
  bool regain_hosts(const TestCase& test_case, const RunAttempt& attempt) {
    const Nanos patience = std::min(kLostHostPatience, options_.limit - executor_.now());
    Result<void> back =
        environment_error(fmt::format("{} lost one {} times", test_case.id, kHostLossesMax + 1));
    if (lost_attempts_.count(attempt.test_case) < kHostLossesMax) {
      show(fmt::format("{} lost the host of {}: waiting for it for up to {}", test_case.id,
                       attempt.lost_host(), format_duration(patience)));
      back = executor_.await_hosts(test_case, patience);
    }
    if (back || executor_.interrupted()) return !stopping();
    console_.error("giving up on the hosts: " + back.error().message);
    lacks_host_ = stopped_ = true;
    return false;
  }

  void repeat_after_loss(TestCase test_case, const RunAttempt& attempt) {
    lost_attempts_.insert(attempt.test_case);
    if (auto& soak = test_case.spec.soak)
      soak = std::max(*soak - attempt.took, std::min(*soak, test_case.spec.time_limit * 2));
    start(test_case, {.test_case = attempt.test_case, .number = attempt.number + 1});
  }

  Nanos usual_duration() const { return spent_ / static_cast<int64_t>(std::max<size_t>(1, done_)); }

  bool begin_next() {
    auto test_case = begun_ < options_.size ? options_.test_case(begun_) : std::nullopt;
    has_more_ = test_case &&
                (options_.deadline == kNever ||
                 executor_.now() + std::max(least_duration(test_case->spec), usual_duration()) <=
                     options_.deadline);
    if (has_more_) begin(std::move(*test_case), begun_++);
    return has_more_;
  }

  int free_host_slot() const {
    const auto slot_of = [](const auto& run) { return run.second.test_case.spec.host_slot; };
    int slot = 1;
    while (std::ranges::count(running_, slot, slot_of) > 0) ++slot;
    return slot;
  }

  void begin(TestCase test_case, size_t index) {
    if (!test_case.spec.hosts.empty() && options_.jobs.most > 1)
      test_case.spec.host_slot = free_host_slot();
    if (const auto earlier = options_.unchecked ? options_.unchecked(index) : std::nullopt)
      return recheck(test_case, *earlier);
    start(test_case, {.test_case = index, .number = test_case.attempt});
  }

  void start(const TestCase& test_case, const RunAttempt& attempt) {
    track(executor_.start(test_case, attempt), test_case, attempt);
  }

  void recheck(const TestCase& test_case, const RunAttempt& attempt) {
    console_.note(fmt::format("{}: undecided, checking its history again for up to {}",
                              test_case.id, format_duration(recheck_budget(attempt))));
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
    stopped_ |= control != SuiteControl::kContinue;
    if (control == SuiteControl::kAbort) executor_.cancel();
    if (failed_on_full_disk(test_case, attempt)) {
      error_ = environment_error(fmt::format("stopped at {}: {}", test_case.id, attempt.reason));
      return executor_.cancel();
    }
    if (attempt.outcome() == RunOutcome::kInterrupted) {
      if (is_past_limit())
        show(fmt::format("{}: stopped at the limit after {}; it counts as not run{}", test_case.id,
                         format_point(attempt.took),
                         attempt.took > least_duration(test_case.spec) * 2 + kSilenceMax
                             ? ", and the store may be stuck"
                             : ""));
      if (!stopping() && executor_.now() <= options_.deadline) ++done_;
      return;
    }

    if (options_.waits_for_hosts && !attempt.lost_host().empty() && !stopping() &&
        regain_hosts(test_case, attempt) && attempt.outcome() == RunOutcome::kFailed)
      return repeat_after_loss(test_case, attempt);

    ++done_;
    spent_ += attempt.took;
    failed_ += is_violation(attempt.outcome()) && !test_case.negative_control;
    show(attempt_text(test_case, attempt), attempt.outcome() == RunOutcome::kFailed);
    explain_rate(attempt);
  }

  std::string progress_text() const {
    if (options_.progress) return options_.progress();
    const auto left = static_cast<int64_t>(std::min<size_t>(options_.size - done_, 1'000'000));
    const Nanos time =
        std::min(usual_duration() * left / std::max<int64_t>(1, std::ssize(running_)),
                 options_.deadline - executor_.now());
    return fmt::format("{}/{}{}", done_, options_.size, stopping() ? "" : time_left_text(time));
  }

  // On a terminal, the next line replaces this one unless it `stays`.
  void show(const std::string& text, bool stays = false) {
    last_line_ = executor_.now();
    const std::string line = report::printable(fmt::format("[{}] {}", progress_text(), text));
    if (stays) return console_.note(line);
    console_.step(line, failed_ == 0 ? "" : fmt::format("{} failed ", failed_));
  }

  std::string running_text() const {
    const auto oldest =
        std::ranges::min_element(running_, {}, [](const auto& one) { return one.second.since; });
    const auto& [test_case, since] = oldest->second;
    return fmt::format("waiting for {} (started {} s ago){}", test_case.id,
                       (executor_.now() - since) / seconds(1),
                       running_.size() > 1 ? fmt::format(" and {} more", running_.size() - 1) : "");
  }

  std::string attempt_text(const TestCase& test_case, const RunAttempt& attempt) const {
    const bool detected = test_case.negative_control && is_violation(attempt.outcome()) &&
                          !stopping() && options_.is_detected(attempt);
    std::string line = fmt::format("{}: {} in {}", test_case.id,
                                   detected ? "detected, as expected," : attempt.word(),
                                   format_point(attempt.took));
    const int64_t ok = attempt.printed["operations"].int_or("ok", 0);
    if (attempt.outcome() == RunOutcome::kValid && ok > 0 && attempt.took > Nanos{} &&
        test_case.spec.backend != BackendKind::kSim)
      line += fmt::format(", {} ok/s", seconds(ok) / attempt.took);
    if (attempt.number > 1) line += fmt::format(" (attempt {})", attempt.number);
    if (attempt.outcome() != RunOutcome::kValid && (console_.verbose() || !detected))
      line += ": " + attempt.witness();
    return line;
  }

  const SuiteOptions& options_;
  Executor& executor_;
  Console& console_;
  std::map<size_t, Active> running_;
  size_t begun_ = 0, done_ = 0, failed_ = 0;
  Nanos spent_;  // by those that are done
  bool has_more_ = true;
  size_t steady_runs_ = 0, explained_runs_ = SIZE_MAX;
  Nanos steady_since_;
  bool explained_rate_ = false;
  Nanos last_line_ = executor_.now();
  bool stopped_ = false, lacks_host_ = false;
  std::multiset<size_t> lost_attempts_;  // their test cases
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

std::string time_left_text(Nanos time) {
  const int64_t left = time / seconds(1) + 1;
  return time > Nanos{} ? fmt::format(", {}:{:02} left", left / 60, left % 60) : "";
}

bool is_inconclusive(const RunAttempt& attempt) {
  return attempt.outcome() == RunOutcome::kVacuous || attempt.outcome() == RunOutcome::kUnknown;
}

Result<SuiteEnd> run_suite(const SuiteOptions& options, Executor& executor, Console& console) {
  return SuiteRunner(options, executor, console).run();
}

}  // namespace assay
