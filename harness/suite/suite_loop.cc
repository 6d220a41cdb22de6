#include "harness/suite/suite_loop.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/suite/choosing/lessons.h"
#include "harness/suite/choosing/next_run.h"
#include "harness/suite/choosing/tracer_trials.h"
#include "harness/suite/planning/unmatched_names.h"
#include "harness/suite/progress.h"
#include "harness/suite/recording/journal.h"
#include "harness/suite/recording/records.h"

namespace assay {
namespace suite_loop {
namespace {

// For the last runs to heal and be checked, and for the certificate.
constexpr Nanos kWindUpTime = seconds(6);
// About what it takes to prove a store blocked, at the default recovery time.
constexpr Nanos kBlockedRunTime = seconds(40);

Nanos rounded_up(Nanos time) {
  const Nanos step = seconds(time < seconds(120) ? 10 : 60);
  return step * (time / step + 1);
}

Nanos less_wind_up(Nanos time) { return time - std::min(kWindUpTime, time / 2); }

class SuiteLoop {
 public:
  SuiteLoop(const TestPlan& plan, const LoopOptions& options, Executor& executor, Console& console)
      : plan_(plan), options_(options), executor_(executor), console_(console) {}

  Result<LoopResult> run() {
    const auto resumed = journal_.resume(console_);
    if (!resumed) return resumed.error();
    spent_before_ = resumed->spent;
    unchecked_ = resumed->unchecked;
    progress_.announce(jobs_);
    const auto end = must_stop(plan_, records_) ? SuiteEnd::kStopped
                                                : run_suite(suite_options(), executor_, console_);
    if (!end) error_ = end.error();
    LoopResult result{.end = error_ ? SuiteEnd::kStopped : *end, .suite = plan_.suite};
    if (error_) {
      if (!journal_.has_violation() || !reports_full_disk(error_->message)) return *error_;
      console_.error(error_->message);
      result.disk_filled = true;
    }
    conclude_trials(result);
    result.budget = budget_after(result);
    if (records_.failed_starts() > 1) result.start_failure = journal_.last_harness_failure();
    result.records = records_.take_all();
    return result;
  }

 private:
  Nanos elapsed() const { return spent_before_ + options_.used + executor_.now(); }

  Nanos limit() const {  // on the executor's clock
    return options_.max_time == kNever ? kNever : less_wind_up(options_.max_time) - options_.used;
  }

  TimeLeft time_left() const {
    const Nanos planned = plan_.request.time_limit;
    return {planned > Nanos{} ? less_wind_up(planned) - elapsed() : kNever,
            limit() == kNever ? kNever : limit() - executor_.now()};
  }

  SuiteOptions suite_options() {
    return {.test_case = [this](size_t index) { return begin(index); },
            .on_attempt = [this](const RunAttempt& attempt) { return end(attempt); },
            .on_wait = [this] { cancel_late_search(); },
            .runs_singly = [this] { return records_.failed_starts() > 0; },
            .unchecked = [this](size_t index) { return unchecked_attempt(index); },
            .is_detected =
                [this](const RunAttempt& attempt) {
                  return records_.find(ids_[attempt.test_case])->full_evidence().is_detected();
                },
            .progress = [this] { return progress_.text(time_left()); },
            .jobs = jobs_,
            .limit = limit(),
            .waits_for_hosts = true};
  }

  std::optional<TestCase> begin(size_t index) {
    // Time only takes runs away, so the answer stands until a run has ended.
    if (has_none_ || error_) return std::nullopt;
    auto run = index < unchecked_.size() ? std::optional(*records_.begun(unchecked_[index]))
                                         : next_run(plan_, records_, time_left());
    has_none_ = !run;
    if (!run) return std::nullopt;
    TestCase test_case = as_executed(*run);
    if (auto begun = journal_.begin(std::move(*run)); !begun) {
      error_ = begun.error();
      executor_.cancel();
      return std::nullopt;
    }
    ids_.push_back(test_case.id);
    return test_case;
  }

  // What changes no goal of a run: when it may end, how it is stored, and what it need not repeat.
  TestCase as_executed(const PlannedRun& run) const {
    TestCase test_case = run.cell;
    TestSpec& spec = test_case.spec;
    // After a warning, or another symptom than a rerun looks for, there is more to see.
    spec.fail_fast |= (plan_.policy.explores || plan_.policy.fail_fast) && !spec.soak &&
                      !run.control_for && !run.purpose.beyond_claims &&
                      !run.purpose.repeats_failure;
    if (spec.expect.empty() && !run.control_for) test_case.known = plan_.policy.known;
    spec.compress |= options_.storage.compress;
    // The inventory says which pairs were reached.
    if (!spec.episodes.empty()) spec.thresholds.emplace("pairs_reached", 0);
    if (!run.purpose.repeats_failure && !run.control_for)
      spec.covered = covered_for(spec, records_, options_.earlier.coverage);
    return test_case;
  }

  std::optional<RunAttempt> unchecked_attempt(size_t index) const {
    if (index >= unchecked_.size()) return std::nullopt;
    return attempt_from_record(*records_.find(unchecked_[index]), options_.folder, index);
  }

  SuiteControl end(const RunAttempt& attempt) {
    has_none_ = false;
    const std::string& id = ids_[attempt.test_case];
    if (attempt.outcome() == RunOutcome::kInterrupted) {
      // The store may have been blocked in it, so no budget may leave out a run that was owed.
      const bool is_cut_off = executor_.now() >= limit() && !executor_.interrupted();
      if (auto kept = journal_.stop(id, is_cut_off); !kept) error_ = kept.error();
    } else if (auto kept = journal_.end(id, attempt, elapsed()); !kept) {
      error_ = kept.error();
    }
    progress_.note_news(elapsed(), time_left());
    return error_ || must_stop(plan_, records_) ? SuiteControl::kAbort : SuiteControl::kContinue;
  }

  // Runs may wait in a queue for other machines.
  void cancel_late_search() {
    const auto is_search = [this](const std::string& id) {
      return records_.begun(id)->purpose.is_search();
    };
    if (time_left().planned < Nanos{} && std::ranges::all_of(records_.running(), is_search))
      executor_.cancel_queued();
  }

  void conclude_trials(LoopResult& result) {
    const TracerTrials trials = tracer_trials(plan_, records_);
    if (!error_ && !executor_.interrupted()) result.tracer_crashes = trials.blamed;
    if (trials.is_open && !trials.has_failed && !result.tracer_crashes)
      console_.error(
          "warning: the suite or its --control-time ended before it could tell whether tracing "
          "breaks the store; --no-trace rules that out");
  }

  CertificateBudget budget_after(const LoopResult& result) const {
    const Nanos planned = plan_.request.time_limit;
    CertificateBudget budget{.time =
                                 std::min(planned > Nanos{} ? planned : kNever, options_.max_time)};
    if (budget.time == kNever) budget.time = {};
    Nanos missing;
    bool lacks_listed = false;
    for (const PlannedRun& run : plan_.suite.cells) {
      if (records_.find(run.cell.id) != nullptr) continue;
      const bool is_owed = run.need == Need::kRequired || journal_.was_cut_off(run.cell.id);
      lacks_listed |= run.need != Need::kOptional;
      if (is_owed) missing += records_.expected(run);
      if (!is_owed && (run.need == Need::kOptional || result.end <= SuiteEnd::kOutOfTime))
        budget.left_out.push_back(run.cell.id);
    }
    // Less than the estimate would fail every second time.
    if (result.end == SuiteEnd::kOutOfTime && missing > Nanos{})
      budget.needed = rounded_up(options_.max_time + std::max(missing, kBlockedRunTime));
    const bool has_cut_search = plan_.turns_max > 1 || !budget.left_out.empty();
    const bool limit_came_first = spent_before_ + options_.max_time < planned;
    const bool is_cut = options_.max_time != kNever &&
                        (lacks_listed || (planned > Nanos{} && limit_came_first && has_cut_search));
    budget.stop = SuiteStop{};
    if (const StopCause cause = stop_cause(result, is_cut); cause != StopCause::kNone)
      budget.stop = {cause, elapsed(), planned};
    return budget;
  }

  StopCause stop_cause(const LoopResult& result, bool is_cut_by_limit) const {
    if (result.disk_filled) return StopCause::kFullDisk;
    if (result.end == SuiteEnd::kLostHost) return StopCause::kLostHost;
    if (result.end == SuiteEnd::kInterrupted) return StopCause::kSignal;
    if (result.end == SuiteEnd::kStopped)
      return records_.failed_starts() > 1 ? StopCause::kNoStart : StopCause::kFailFast;
    return is_cut_by_limit ? StopCause::kMaxTime : StopCause::kNone;
  }

  const TestPlan& plan_;
  const LoopOptions& options_;
  Executor& executor_;
  Console& console_;
  const Jobs jobs_ = suite_jobs(plan_.request, options_.jobs);
  Records records_{plan_.policy.known};
  Journal journal_{plan_, records_, options_.folder, options_.storage};
  SuiteProgress progress_{plan_, records_, console_};
  Nanos spent_before_;                  // by the sessions that this one resumes
  std::vector<std::string> unchecked_;  // of those: their histories are checked again first
  std::vector<std::string> ids_;        // by the runner's index
  bool has_none_ = false;
  std::optional<Error> error_;
};

}  // namespace
}  // namespace suite_loop

HostCapacity clusters_on_hosts(const CertifyRequest& request) {
  TestSpec spec = target_spec(request);
  for (const ProfileCase& entry : request.profile.cases)
    if (entry.spec.base_port) spec.base_port = entry.spec.base_port;
  const auto plan = make_trial_plan(spec);
  if (!plan) return {1, plan.error().message};
  if (std::string why = plan->obstacle_to_host_slots(); !why.empty()) return {1, std::move(why)};
  return {plan->hosts.front().clusters, fmt::format(R"(raise "clusters" in {})", request.hosts)};
}

Jobs suite_jobs(const CertifyRequest& request, int wanted) {
  Jobs jobs =
      wanted > 0 ? Jobs(wanted) : Jobs::automatic(request.backend, request.profile.jobs_per_core);
  if (request.hosts.empty()) return jobs;
  const int most = clusters_on_hosts(request).most;
  jobs.most = wanted > 0 ? std::min(wanted, most) : most;
  jobs.by_load = wanted == 0 && most > 1;
  return jobs;
}

Result<LoopResult> run_loop(const CertifyRequest& request, const LoopOptions& options,
                            Executor& executor, Console& console) {
  SuitePolicy policy = options.policy;
  policy.has_limit = options.max_time != kNever;
  policy.earlier_failures = options.earlier.repeats(request, policy.known, console);
  policy.nights = options.earlier.test_cases();
  auto plan = make_test_plan(request, std::move(policy));
  if (!plan) return plan.error();
  if (!options.only.empty()) {
    plan->suite.cells = plan->checklist = options.only;
    plan->written.clear();
    plan->draws = false;
  }
  for (const std::string& line : unmatched_names(plan->suite, plan->policy.known))
    console.note("warning: " + line);
  return suite_loop::SuiteLoop(*plan, options, executor, console).run();
}

}  // namespace assay
