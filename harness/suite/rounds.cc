#include "harness/suite/rounds.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "harness/plan/plan.h"
#include "harness/suite/executing/machine_load.h"
#include "harness/suite/planning/detours.h"
#include "harness/suite/planning/follow_ups.h"
#include "harness/suite/planning/priorities.h"
#include "harness/suite/planning/round_plan.h"
#include "harness/suite/planning/steering.h"
#include "harness/suite/planning/unmatched_names.h"
#include "harness/suite/recording/planting.h"
#include "harness/suite/recording/records.h"
#include "results/report/markup.h"

namespace assay {
namespace {

// For the last runs to heal and be checked, and for the certificate.
constexpr Nanos kWindUpTime = seconds(6);
constexpr Nanos kFirstForecast = seconds(45);
// About what it takes to prove a store blocked, at the default recovery time.
constexpr Nanos kBlockedRunTime = seconds(40);

Nanos rounded_up(Nanos time) {
  const Nanos step = seconds(time < seconds(120) ? 10 : 60);
  return step * (time / step + 1);
}

class RoundRunner {
 public:
  RoundRunner(const CertifyRequest& request, const RoundsOptions& options, Executor& executor,
              Console& console)
      : request_(request), options_(options), executor_(executor), console_(console) {}

  Result<RoundsResult> run() {
    auto stored = read_records(options_.folder);
    if (!stored) return stored.error();
    for (const std::string& warning : stored->warnings) console_.note(warning);
    for (CertificateCell& record : stored->cells) {
      spent_before_ = std::max(spent_before_, milliseconds(record.elapsed_ms));
      if (auto retained = retention_.add(record); !retained) return retained.error();
      if (!record.evidence.findings.empty() || record.evidence.purpose.control_run ||
          record.status() == Status::kFailed)
        failed_before_.push_back(record.id);
      remember(std::move(record));
    }

    for (int round = 0; round < request_.profile.rounds && result_.end == SuiteEnd::kCompleted;
         ++round) {
      auto suite = make_suite(request_, round);
      if (!suite) return suite.error();
      if (!options_.only.empty())
        suite->cells = round == 0 ? options_.only : std::vector<SuiteCell>{};
      if (round == 0) begin(*suite);
      if (suite->cells.empty()) break;
      if (round == 0)
        std::ranges::move(options_.earlier.repeats(request_, options_.known_failures, console_),
                          std::back_inserter(suite->cells));
      if (auto keyed = compute_keys(*suite); !keyed) return keyed.error();
      const auto end = run_round(*suite, round);
      if (!end) error_ = end.error();
      result_.end = error_ ? SuiteEnd::kStopped : *end;
      last_round_ = round;
      if (round > 0)
        for (const SuiteCell& cell : suite->cells) {
          keys_.erase(cell.cell.id);
          for (const SuiteCell& member : cell.members) keys_.erase(member.cell.id);
        }
    }
    result_.budget.stop = stop();
    if (stop_cause() == StopCause::kNoStart) result_.start_failure = start_failure_;
    if (!error_ && !executor_.interrupted()) result_.tracer_crashes = follow_ups_.trials().blamed();
    if (follow_ups_.trials().are_undecided() && !result_.tracer_crashes)
      console_.error(
          "warning: the suite or its --control-time ended before it could tell whether tracing "
          "breaks the store; --no-trace rules that out");
    if (result_.end <= SuiteEnd::kOutOfTime && !must_stop()) run_controls();
    if (error_) {
      if (!violated_ || !reports_full_disk(error_->message)) return *error_;
      console_.error(error_->message);
      result_.disk_filled = true;
      result_.budget.stop = stop();
    }
    result_.records = records_.take_all();
    return std::move(result_);
  }

 private:
  void begin(const Suite& first_round) {
    result_.first_round = first_round;
    for (const std::string& line : unmatched_names(first_round, options_.known_failures))
      console_.note("warning: " + line);
    if (budget_ != kNever) result_.budget.time = budget_;
    Nanos work;
    for (const SuiteCell& cell : first_round.cells)
      if (cell.runs_beside.empty()) work += cell.duration;
    sizing_ = LoadSizing({sample_machine(usable_cpus()).cores, jobs_.most, budget_, work});
  }

  RoundTime time_of(int round) const {
    RoundTime time{.budget = budget_};
    const Nanos end = budget_ - options_.used - std::min(kWindUpTime, budget_ / 2);
    if (options_.max_time != kNever) {
      time.deadline = time.limit = end;
    } else if (budget_ != kNever) {
      time.deadline = end - spent_before_;
    }
    if (request_.profile.time_budget && round > 0)
      time.deadline = std::min(time.deadline, request_.time_limit - spent_before_);
    return time;
  }

  Result<SuiteEnd> run_round(const Suite& suite, int round) {
    const RoundTime time = time_of(round);
    // A suite that may stop at any result keeps its order, which puts the likeliest finds first.
    const ScheduleOptions schedule{.in_order = jobs_.most == 1 || options_.fail_fast,
                                   .parallel = static_cast<double>(jobs_.most),
                                   .slowdown = slowdown_,
                                   .cores = jobs_.by_load ? sizing_.usable_cores() : 0};
    RoundPlan plan(suite,
                   {time, round == 0, schedule, options_.earlier.test_cases(), detours_.avoided()},
                   records_, options_.known_failures, sizing_);
    if (round == 0) {
      const std::vector<SuiteCell> seeking = detours_.seeking_runs(suite, request_);
      if (auto keyed = compute_keys({seeking}); !keyed) return keyed.error();
      for (const SuiteCell& run : seeking) plan.add_required(run);
    }
    for (const std::string& id : std::as_const(failed_before_)) {
      const auto& cells = plan.suite().cells;
      const auto cell =
          std::ranges::find(cells, id, [](const SuiteCell& one) { return one.cell.id; });
      if (cell == cells.end()) continue;
      if (auto added = add_follow_ups(cell - cells.begin(), plan); !added) return added.error();
    }
    if (must_stop()) return SuiteEnd::kStopped;
    SuiteOptions options = suite_options(plan, round);
    if (round > 0) options.deadline = time.deadline;
    options.limit = time.limit;
    announce(suite, plan, round, options);
    auto end = run_suite(options, executor_, console_);
    slowdown_ = plan.schedule().slowdown();
    if (end && *end != SuiteEnd::kStopped) note_unfinished(plan, round, *end);
    return end;
  }

  SuiteOptions suite_options(RoundPlan& plan, int round) {
    const auto& cells = plan.suite().cells;
    SuiteOptions options{.jobs = jobs_, .schedule = &plan.schedule(), .waits_for_hosts = true};
    options.test_case = [&, round](size_t index) {
      note_begun(cells[index]);
      for (const size_t other : plan.cells_beside(index)) note_begun(cells[other]);
      TestCase test_case = plan.sized_case(index, executor_.now());
      test_case.spec.fail_fast |= options_.fail_fast && !cells[index].purpose.beyond_claims;
      // The first anomaly may be a known one.
      if (!options_.known_failures.entries.empty()) test_case.spec.fail_fast = false;
      if (test_case.spec.expect.empty() && !test_case.negative_control)
        test_case.known = options_.known_failures;
      test_case.spec.compress |= options_.storage.compress;
      // The inventory says which pairs were reached.
      if (!test_case.spec.episodes.empty()) test_case.spec.thresholds.emplace("pairs_reached", 0);
      if (!cells[index].purpose.repeats_failure)
        steering_.aim(test_case.spec, round == 0 && early_.contains(index) ? early_round_ : round,
                      recorded(cells[index].name));
      return test_case;
    };
    options.on_attempt = [&, round](const RunAttempt& attempt) {
      auto kept = keep_run(plan, attempt, round);
      if (is_violation(attempt.outcome())) leave_time_to_explain(plan, round);
      if (kept && !must_stop()) kept = add_cases_beside_soak(plan);
      if (!kept) error_ = kept.error();
      if (has_new_failure_ && executor_.now() >= time_of(round).deadline) plan.stop_making_up();
      plan.attempt_ended(attempt);
      if (round == 0 && early_.empty()) warn_of_overrun(plan);
      return error_ || must_stop() ? SuiteControl::kAbort : SuiteControl::kContinue;
    };
    options.lacks_evidence = [&, round](const RunAttempt& attempt) {
      const RunEvidence run = recorded(cells[attempt.test_case].cell.id)->full_evidence();
      if (run.purpose.repeats_failure || run.purpose.control_run) return false;
      if (run.control_for) return !run.is_detected();
      if (cells[attempt.test_case].is_pack()) return attempt.outcome() == RunOutcome::kUnknown;
      const bool fell_short = is_inconclusive(attempt) || run.completion == Status::kVacuous;
      return fell_short ||
             (round == 0 && is_last_chance(plan.suite(), cells[attempt.test_case], records_));
    };
    options.is_known = [&](const RunAttempt& attempt) {
      const CertificateCell& record = *recorded(cells[attempt.test_case].cell.id);
      return shows_violation(record) && !shows_violation(record, options_.known_failures);
    };
    options.repeats_failure = [&](const RunAttempt& attempt) {
      return !cells[attempt.test_case].purpose.repeats_failure;
    };
    if (round == 0) options.on_wait = [&] { warn_of_required_cases(plan); };
    options.runs_singly = [this] { return !has_started_ && failed_starts_ > 0; };
    options.previous = [&](size_t index) { return last_attempt(cells[index].cell.id, index); };
    return options;
  }

  void announce(const Suite& suite, RoundPlan& plan, int round, SuiteOptions& options) {
    std::string heading = fmt::format("{}, {}", size_text(suite), jobs_.text());
    if (request_.profile.rounds > 1) {
      heading = fmt::format("round {}: {}", round + 1, heading);
      options.label = request_.profile.time_budget
                          ? fmt::format("round {}", round + 1)
                          : fmt::format("round {}/{}", round + 1, request_.profile.rounds);
    }
    if (request_.profile.time_budget) {
      const Nanos deadline = request_.time_limit - spent_before_;
      heading += fmt::format(", {} of the time budget left",
                             format_duration(std::max(Nanos{}, deadline - executor_.now())));
    }
    if (budget_ != kNever && round == 0)
      heading += fmt::format("; the required ones first, then what fits into {}",
                             format_duration(budget_));
    console_.note(heading);
    if (round == 0 && spent_before_ == Nanos{}) warn_of_overrun(plan);
  }

  void warn_of_overrun(RoundPlan& plan) {
    if (warned_ || budget_ != kNever) return;
    const Nanos now = executor_.now();
    const std::string warning =
        overrun_warning(request_, spent_before_ + now + plan.schedule().time_left(now));
    warned_ = !warning.empty();
    if (warned_) console_.error(warning);
  }

  // Once the number of runs at a time has settled.
  void warn_of_required_cases(RoundPlan& plan) {
    const Nanos now = executor_.now();
    if (warned_ || budget_ == kNever || now < std::min(kFirstForecast, budget_ / 4)) return;
    const Nanos left = plan.schedule().required_time_left(now);
    const Nanos total = (options_.max_time == kNever ? spent_before_ : options_.used) + now + left;
    warned_ = left > kWindUpTime && total > budget_ + budget_ / 10;
    if (!warned_) return;
    console_.error(fmt::format(
        "warning: the required test cases will take about {} instead of {}; {}, or split the suite "
        "with --shard",
        format_duration(rounded_up(total)), format_duration(budget_),
        options_.max_time != kNever ? "raise --max-time"
        : !request_.hosts.empty() && executor_.has_room()
            ? "let the hosts carry more clusters (docs/ssh.md)"
        : !jobs_.by_load       ? "leave out --jobs"
        : executor_.has_room() ? "lower the store's election timeout"
                               : "use more cores"));
  }

  // The first workload's record comes last, so that --resume repeats a run that lacks one.
  Result<void> keep_run(RoundPlan& plan, const RunAttempt& attempt, int round) {
    const auto& cells = plan.suite().cells;
    std::vector<size_t> ended;
    const auto keep_one = [&](size_t index, const RunAttempt& one) {
      if (one.outcome() != RunOutcome::kInterrupted) ended.insert(ended.begin(), index);
      return keep(cells[index], one, round);
    };
    Result<void> kept;
    const std::vector<size_t> beside = plan.cells_beside(attempt.test_case);
    for (size_t i = 0; kept && i < std::min(beside.size(), attempt.beside.size()); ++i)
      kept = keep_one(beside[i], attempt.beside[i]);
    if (kept) kept = keep_one(attempt.test_case, attempt);
    for (const size_t index : ended)
      if (kept) kept = add_follow_ups(index, plan);
    return kept;
  }

  TimeLeft time_left(RoundPlan& plan) const {
    const Nanos now = executor_.now(), deadline = time_of(0).deadline;
    if (deadline == kNever) return {};
    return {deadline - now, deadline - now - plan.schedule().required_time_left(now)};
  }

  Result<void> add_follow_ups(size_t index, RoundPlan& plan) {
    const TimeLeft time = time_left(plan);
    const bool has_wrong_answer = std::ranges::any_of(detours_.failures(), [](const Failure& one) {
      return one.example.status == Status::kInvalid && !one.example.is_crash();
    });
    std::vector<SuiteCell> runs = follow_ups_.after(plan.suite().cells[index]);
    // The verdict may depend on a trial, so a long one is only put off.
    const bool others_wait = !options_.fail_fast && std::ranges::any_of(plan.schedule().waiting(),
                                                                        &ScheduledCase::required);
    std::ranges::move(follow_ups_.take_trials(time.all <= Nanos{} && has_wrong_answer,
                                              others_wait ? time.longest_rerun() : kNever),
                      std::back_inserter(runs));
    if (must_stop()) return {};
    if (options_.steers) {
      if (auto steered = steer_after(index, plan); !steered) return steered;
      if (options_.control_time > Nanos{})
        std::ranges::move(detours_.take_reruns(time), std::back_inserter(runs));
    }
    if (auto keyed = compute_keys({runs}); !keyed) return keyed;
    for (const SuiteCell& run : runs) {
      plan.add_required(run);
      if (recorded(run.cell.id) == nullptr) continue;
      // From an earlier session.
      if (auto added = add_follow_ups(plan.suite().cells.size() - 1, plan); !added) return added;
    }
    return {};
  }

  Result<void> steer_after(size_t index, RoundPlan& plan) {
    SuiteCell ran = plan.suite().cells[index];
    const Triggers before = detours_.avoided();
    const CertificateCell* record = recorded(ran.cell.id);
    if (record != nullptr && shows_violation(*record))
      take_spec_as_run(*record, options_.folder, ran.cell.spec);
    detours_.note_end(ran, milliseconds(record != nullptr ? record->took_ms : 0));
    if (const Triggers& now = detours_.avoided(); now != before && !now.empty())
      console_.note(report::printable("to get past the failures, further runs leave out: " +
                                      triggers_text(now)));
    plan.avoid(detours_.avoided());
    const std::vector<SuiteCell> spares = detours_.take_second_chances();
    if (auto keyed = compute_keys({spares}); !keyed) return keyed;
    // A shard cannot know what evidence the others will have.
    for (const SuiteCell& spare : spares)
      request_.shards > 1 ? plan.add_required(spare) : plan.add_spare(spare);
    return {};
  }

  Nanos time_to_explain() const {
    return options_.explains ? std::max(Nanos{}, options_.control_time - follow_ups_.spent())
                             : Nanos{};
  }

  // A suite that fails keeps its time, so optional test cases make way for the reruns.
  void leave_time_to_explain(RoundPlan& plan, int round) {
    const Nanos time = budget_ == kNever ? Nanos{} : std::min(time_to_explain(), budget_ / 4);
    if (time > Nanos{} && !follow_ups_.controls(detours_.failures()).empty())
      plan.schedule().end_by(time_of(round).deadline - time);
  }

  // They owe nothing, so neither their time nor a signal leaves the suite incomplete. Once the
  // suite's time is up, each failure gets only its first.
  void run_controls() {
    const Nanos limit = std::min(executor_.now() + time_to_explain(), time_of(0).limit);
    if (limit <= executor_.now()) return;
    const std::vector<SuiteCell> runs = follow_ups_.controls(detours_.failures());
    if (runs.empty()) return;
    console_.note("diagnostic reruns on ext4 (--control-time)");
    Schedule schedule({.deadline = std::min(limit, time_of(0).deadline),
                       .parallel = static_cast<double>(jobs_.most),
                       .slowdown = slowdown_});
    for (size_t i = 0; i < runs.size(); ++i)
      schedule.add({.index = i,
                    .expected = runs[i].duration,
                    .at_least = least_duration(runs[i].cell.spec),
                    .required = runs[i].priority == CasePriority::kRequired});
    SuiteOptions options{.label = "controls",
                         .jobs = jobs_,
                         .schedule = &schedule,
                         .attempts_max = 1,
                         .deadline = limit,
                         .limit = limit,
                         .waits_for_hosts = true};
    options.test_case = [&](size_t index) {
      note_begun(runs[index]);
      TestCase test_case = runs[index].cell;
      test_case.spec.compress |= options_.storage.compress;
      return test_case;
    };
    options.on_attempt = [&](const RunAttempt& attempt) {
      if (const auto kept = keep(runs[attempt.test_case], attempt, 0); !kept) error_ = kept.error();
      return error_ ? SuiteControl::kAbort : SuiteControl::kContinue;
    };
    const auto keyed = compute_keys({runs});
    if (const auto end = keyed ? run_suite(options, executor_, console_) : keyed.error(); !end)
      error_ = end.error();
  }

  // A round ends with its last run, so the cases of later rounds come early while a soak goes on.
  Result<void> add_cases_beside_soak(RoundPlan& plan) {
    const auto is_soaking = [this](const SuiteCell& cell) {
      return cell.cell.spec.soak && records_.find(cell.cell.id) == nullptr;
    };
    if (std::ranges::none_of(plan.suite().cells, is_soaking) ||
        (request_.profile.time_budget && spent_before_ + executor_.now() >= request_.time_limit))
      return {};
    while (std::ssize(plan.schedule().waiting()) < std::min(2, jobs_.most - 1)) {
      if (early_cases_.empty()) {
        if (early_round_ + 1 >= request_.profile.rounds) break;
        auto suite = make_suite(request_, ++early_round_);
        if (!suite) return suite.error();
        if (suite->cells.empty()) break;
        if (auto keyed = compute_keys(*suite); !keyed) return keyed;
        early_cases_.assign(suite->cells.rbegin(), suite->cells.rend());
      }
      const bool is_new = recorded(early_cases_.back().cell.id) == nullptr;
      do {
        if (is_new) early_.insert(plan.suite().cells.size());
        if (is_new) plan.add_required(early_cases_.back());
        early_cases_.pop_back();
      } while (!early_cases_.empty() && !early_cases_.back().runs_beside.empty());
    }
    return {};
  }

  void note_unfinished(RoundPlan& plan, int round, SuiteEnd end) {
    for (const ScheduledCase& one : plan.schedule().waiting())
      if (const SuiteCell& cell = plan.suite().cells[one.index];
          one.required && !cell.purpose.control_run && records_.find(cell.cell.id) == nullptr)
        records_.add(blank_record(cell));
    if (end != SuiteEnd::kOutOfTime) return;
    result_.budget.left_out = plan.left_out();
    // Less than the estimate would fail every second time.
    const Nanos now = executor_.now(), missing = plan.schedule().time_left(now);
    if (now >= time_of(round).limit && missing > Nanos{})
      result_.budget.needed =
          rounded_up(options_.used + now + std::max(missing * 2, kBlockedRunTime) + kWindUpTime);
  }

  // When the profile itself would have ended the last round; kNever if it runs whole.
  Nanos profile_deadline() const {
    const Nanos target = options_.queued ? kNever : suite_budget(request_, kNever);
    return request_.profile.time_budget && last_round_ > 0 ? std::min(target, request_.time_limit)
                                                           : target;
  }

  StopCause stop_cause() const {
    if (result_.disk_filled) return StopCause::kFullDisk;
    if (result_.end == SuiteEnd::kLostHost) return StopCause::kLostHost;
    if (result_.end == SuiteEnd::kInterrupted) return StopCause::kSignal;
    if (result_.end == SuiteEnd::kStopped)
      return cannot_start() ? StopCause::kNoStart : StopCause::kFailFast;
    const bool is_cut =
        options_.max_time < profile_deadline() - spent_before_ || result_.budget.needed > Nanos{};
    return result_.end == SuiteEnd::kOutOfTime && is_cut ? StopCause::kMaxTime : StopCause::kNone;
  }

  SuiteStop stop() const {
    if (stop_cause() == StopCause::kNone) return {};
    return {stop_cause(), spent_before_ + options_.used + executor_.now(),
            request_.profile.target_time.value_or(request_.time_limit)};
  }

  bool cannot_start() const { return !has_started_ && failed_starts_ > 1; }

  bool must_stop() const {
    const TracerTrials& trials = follow_ups_.trials();
    return !trials.are_running() &&
           (trials.blamed() || cannot_start() || (options_.fail_fast && has_new_failure_));
  }

  // Keeps running totals, so that a test case costs the same however many came before it.
  void remember(CertificateCell record) {
    violated_ |= shows_violation(record);
    has_started_ |= !record.control_for && record.ok + record.fail + record.info > 0;
    has_new_failure_ |= shows_violation(record, options_.known_failures);
    steering_.learn(record);
    if (options_.steers) detours_.learn(record);
    planting_.learn(record);
    records_.add(std::move(record));
  }

  const CertificateCell* recorded(const std::string& id) const {
    const CertificateCell* record = records_.find(id);
    return record != nullptr && record->status() != Status::kNotRun ? record : nullptr;
  }

  std::optional<RunAttempt> last_attempt(const std::string& id, size_t index) const {
    const CertificateCell* record = recorded(id);
    if (record == nullptr) return std::nullopt;
    RunAttempt attempt{.test_case = index,
                       .number = static_cast<int>(record->earlier_attempts.size()) + 1,
                       .code = exit_code(record->status()),
                       .reason = record->reason,
                       .run_folder = options_.folder + "/" + record->run_folder,
                       .printed = cell_to_value(*record),  // for its operation counts
                       .rechecked = record->rechecked};
    if (attempt.code == kExitUnknown) attempt.verdict = stored_verdict(attempt.run_folder);
    return attempt;
  }

  Result<void> compute_keys(const Suite& suite) {
    for (const SuiteCell& cell : suite.cells) {
      const auto key = key_of(cell);
      if (!key) return key.error();
      const CertificateCell* record = recorded(cell.cell.id);
      if (record != nullptr && record->key != *key && !cell.purpose.control_run)
        return input_error(
            fmt::format("{}: cannot be continued: the program of {}, its settings or Assay changed "
                        "after the run {} (expected key {:.19}, found {:.19})",
                        options_.folder, record->target, record->id, record->key, *key));
      keys_[cell.cell.id] = *key;
      if (cell.is_pack())
        if (auto keyed = compute_keys({cell.members}); !keyed) return keyed;
    }
    return {};
  }

  // Any file that an option names counts as a program, also a log that grows.
  std::string changed_files() const {
    const auto now = programs_of(target_spec(request_));
    if (!now) return ": " + now.error().message;
    std::vector<std::string> names;
    for (const auto& program : *now)
      if (programs_ && std::ranges::count(*programs_, program) == 0) names.push_back(program.first);
    return names.empty() ? "" : ": " + listed(names);
  }

  void note_begun(const SuiteCell& cell) {
    if (recorded(cell.cell.id) != nullptr) return;
    CertificateCell blank = blank_record(cell);
    blank.key = keys_[cell.cell.id];
    if (auto written = append_begun(options_.folder, blank); !written) error_ = written.error();
  }

  // A stopped run may have been waiting for a blocked store, so no budget may leave it out.
  Result<void> keep_stopped(const SuiteCell& cell, int round) {
    const bool is_owed = round == 0 || executor_.now() >= time_of(round).limit;
    if (budget_ == kNever || must_stop() || !is_owed || cell.purpose.control_run ||
        records_.find(cell.cell.id) != nullptr)
      return {};
    records_.add(blank_record(cell));
    return append_record(options_.folder, blank_record(cell));
  }

  Result<void> keep(const SuiteCell& cell, const RunAttempt& attempt, int round) {
    if (attempt.outcome() == RunOutcome::kInterrupted) return keep_stopped(cell, round);
    // The first test case reveals a program that was replaced between two rounds.
    for (const SuiteCell* checked : {&cell, &std::as_const(result_).first_round.cells.front()})
      if (const auto key = key_of(*checked); !key || *key != keys_[checked->cell.id])
        return environment_error(
            fmt::format("{}: not counted: the program of {} changed during the suite{}",
                        cell.cell.id, checked->cell.spec.target, changed_files()));
    CertificateCell record = record_of(cell, keys_[cell.cell.id], attempt,
                                       result_.first_round.obligations, options_.folder);
    record.elapsed_ms = to_ms(spent_before_ + executor_.now());
    planting_.plant_in(record);
    if (record.status() == Status::kFailed && !record.control_for && record.lost_host.empty()) {
      failed_starts_ = std::max(failed_starts_, ++failures_[record.id]);
      start_failure_ = fmt::format("{}, in {}", attempt.reason, attempt.run_folder);
    }
    auto stored = append_record(options_.folder, record);
    if (stored && cell.cell.spec.code_coverage && !attempt.run_folder.empty())
      stored = move_code_coverage(attempt.run_folder, options_.folder);
    if (stored) stored = retention_.add(record);
    remember(std::move(record));  // a violation stands even if it could not be written
    return stored;
  }

  const CertifyRequest& request_;
  const RoundsOptions& options_;
  Executor& executor_;
  Console& console_;
  const Jobs jobs_ = suite_jobs(request_, options_.jobs);
  const Nanos budget_ =
      options_.queued ? options_.max_time : suite_budget(request_, options_.max_time);
  const Result<std::vector<std::pair<std::string, std::string>>> programs_ =
      programs_of(target_spec(request_));
  LoadSizing sizing_{LoadSizing::Options{}};
  double slowdown_ = 1;
  int last_round_ = 0;
  int early_round_ = 0;
  std::vector<SuiteCell> early_cases_;  // the rest of that round, the next one last
  std::set<size_t> early_;              // in the first round's plan
  bool warned_ = false;
  std::vector<std::string> failed_before_;  // in earlier sessions, in that order
  RoundsResult result_;
  Ledger records_;
  FollowUps follow_ups_{request_,        options_.known_failures, records_,
                        options_.folder, options_.tries_untraced, options_.control_time};
  Retention retention_{options_.folder, options_.storage.keep_valid_bytes};
  Detours detours_{options_.known_failures};
  Steering steering_{options_.earlier};
  Planting planting_{options_.folder};
  bool violated_ = false;
  bool has_started_ = false;             // some run of the target has sent a request
  std::map<std::string, int> failures_;  // of the harness in this session, by test case
  int failed_starts_ = 0;                // the most of those
  std::string start_failure_;            // the last
  bool has_new_failure_ = false;
  std::map<std::string, std::string> keys_;  // of the first and the current round, by test case
  Nanos spent_before_;                       // by the sessions that this one resumes
  std::optional<Error> error_;
};

}  // namespace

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

// A shard cannot know what evidence the others will have.
Nanos suite_budget(const CertifyRequest& request, Nanos max_time) {
  return max_time != kNever || request.shards > 1 ? max_time
                                                  : request.profile.target_time.value_or(kNever);
}

std::string overrun_warning(const CertifyRequest& request, Nanos first_round) {
  if (!request.profile.time_budget || first_round <= request.time_limit) return "";
  return fmt::format(
      "warning: the first round always runs whole, and will take about {} instead of {}; "
      "--max-time sets a hard limit",
      format_duration(rounded_up(first_round)), format_duration(request.time_limit));
}

Result<RoundsResult> run_rounds(const CertifyRequest& request, const RoundsOptions& options,
                                Executor& executor, Console& console) {
  return RoundRunner(request, options, executor, console).run();
}

}  // namespace assay
