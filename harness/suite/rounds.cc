#include "harness/suite/rounds.h"

#include <algorithm>
#include <numeric>

#include "checkers/history/formatting.h"
#include "checkers/words.h"
#include "harness/suite/follow_ups.h"
#include "harness/suite/records.h"

namespace assay {
namespace {

std::vector<size_t> longest_first(const std::vector<SuiteCell>& cells) {
  std::vector<size_t> order(cells.size());
  std::iota(order.begin(), order.end(), 0);
  std::stable_sort(order.begin(), order.end(),
                   [&](size_t a, size_t b) { return cells[a].duration > cells[b].duration; });
  return order;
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
      remember(std::move(record));
    }

    for (int round = 0; round < request_.profile.rounds && result_.end == SuiteEnd::kCompleted;
         ++round) {
      const auto suite = make_suite(request_, round);
      if (!suite) return suite.error();
      if (round == 0) result_.first_round = *suite;
      if (suite->cells.empty()) break;
      if (auto keyed = compute_keys(*suite); !keyed) return keyed.error();
      auto end = must_stop() ? SuiteEnd::kStopped : run_round(*suite, round);
      if (end && *end == SuiteEnd::kCompleted && !error_) end = run_follow_ups(*suite, round);
      if (!end) error_ = end.error();
      result_.end = error_ ? SuiteEnd::kStopped : *end;
      if (round > 0)
        for (const SuiteCell& cell : suite->cells) keys_.erase(cell.cell.id);
    }
    if (error_) {
      if (!violated_ || !reports_full_disk(error_->message)) return *error_;
      console_.error(error_->message);
      result_.disk_filled = true;
    }
    result_.records = records_.take_all();
    return std::move(result_);
  }

 private:
  Result<SuiteEnd> run_round(const Suite& suite, int round) {
    const auto& cells = suite.cells;
    SuiteOptions options{.size = cells.size(), .jobs = suite_jobs(request_, options_.jobs)};
    options.test_case = [&](size_t index) {
      TestCase test_case = cells[index].cell;
      test_case.spec.fail_fast |= options_.fail_fast && !cells[index].purpose.beyond_claims;
      // The first anomaly may be a known one.
      if (!options_.known_failures.entries.empty()) test_case.spec.fail_fast = false;
      test_case.spec.compress |= options_.storage.compress;
      // Every other round stays broad: named sequences leave out the single faults.
      if (round % 2 == 1 && !test_case.spec.sequences)
        test_case.spec.sequences = least_reached(cells[index]);
      return test_case;
    };
    options.on_attempt = [&](const RunAttempt& attempt) {
      if (auto kept = keep(cells[attempt.test_case], attempt); !kept) error_ = kept.error();
      return error_ || must_stop() ? SuiteControl::kAbort : SuiteControl::kContinue;
    };
    options.lacks_evidence = [&](const RunAttempt& attempt) {
      const TestCase& test_case = cells[attempt.test_case].cell;
      return test_case.negative_control ? !recorded(test_case.id)->full_evidence().is_detected()
                                        : is_inconclusive(attempt);
    };
    options.previous = [&](size_t index) { return last_attempt(cells[index].cell.id, index); };

    std::string heading = fmt::format("{}, {}", counted(cells.size(), "test case", "test cases"),
                                      options.jobs.text());
    if (request_.profile.rounds > 1) {
      heading = fmt::format("round {}: {}", round + 1, heading);
      options.label = request_.profile.time_budget
                          ? fmt::format("round {}", round + 1)
                          : fmt::format("round {}/{}", round + 1, request_.profile.rounds);
    }
    if (request_.profile.time_budget) {
      const Nanos deadline = request_.time_limit - spent_before_;
      if (round > 0) options.deadline = deadline;
      heading += fmt::format(", {} of the time budget left",
                             format_duration(std::max(Nanos{}, deadline - executor_.now())));
    }
    // A suite that may end early keeps the profile's order, which puts the likeliest finds first.
    if (options.jobs.most > 1 && !options_.fail_fast && options.deadline == kNever)
      options.order = longest_first(cells);
    console_.note(heading);
    return run_suite(options, executor_, console_);
  }

  Result<SuiteEnd> run_follow_ups(Suite suite, int round) {
    const std::vector<SuiteCell> as_claimed = follow_ups_.as_claimed(suite);
    auto end = run_more({as_claimed}, round);
    if (!end || *end != SuiteEnd::kCompleted) return end;
    suite.cells.insert(suite.cells.end(), as_claimed.begin(), as_claimed.end());
    const auto on_ext4 = follow_ups_.on_ext4(suite);
    return on_ext4 ? run_more({*on_ext4}, round) : on_ext4.error();
  }

  Result<SuiteEnd> run_more(const Suite& follow_ups, int round) {
    if (follow_ups.cells.empty()) return SuiteEnd::kCompleted;
    if (auto keyed = compute_keys(follow_ups); !keyed) return keyed.error();
    return run_round(follow_ups, round);
  }

  bool must_stop() const { return options_.fail_fast && has_new_failure_; }

  // Keeps running totals, so that a test case costs the same however many came before it.
  void remember(CertificateCell record) {
    violated_ |= shows_violation(record);
    has_new_failure_ |= shows_violation(record, options_.known_failures);
    for (const auto& [situation, count] : total_coverage({record})) coverage_[situation] += count;
    records_.add(std::move(record));
  }

  // The less often reached half of the situations that applied to the case in the first round.
  // Aiming at unreached ones alone would waste every round on those that a store cannot reach.
  std::optional<std::vector<std::string>> least_reached(const SuiteCell& cell) const {
    const CertificateCell* first = recorded(cell.name);
    if (first == nullptr || first->control_for || first->coverage.empty()) return std::nullopt;
    std::vector<std::string> situations;
    situations.reserve(first->coverage.size());
    for (const auto& [name, count] : first->coverage) situations.push_back(name);
    std::stable_sort(situations.begin(), situations.end(), [&](const auto& a, const auto& b) {
      return coverage_.at(a) < coverage_.at(b);
    });
    size_t kept = (situations.size() + 1) / 2;
    while (kept < situations.size() && coverage_.at(situations[kept]) == 0) ++kept;
    situations.resize(kept);
    return situations;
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
      if (record != nullptr && record->key != *key)
        return input_error(
            fmt::format("{}: cannot be continued: the program of {}, its settings or Assay changed "
                        "after the run {} (expected key {:.19}, found {:.19})",
                        options_.folder, record->target, record->id, record->key, *key));
      keys_[cell.cell.id] = *key;
    }
    return {};
  }

  Result<void> keep(const SuiteCell& cell, const RunAttempt& attempt) {
    if (attempt.outcome() == RunOutcome::kInterrupted) return {};
    // The first test case reveals a program that was replaced between two rounds.
    for (const SuiteCell* checked : {&cell, &std::as_const(result_).first_round.cells.front()})
      if (const auto key = key_of(*checked); !key || *key != keys_[checked->cell.id])
        return environment_error(
            fmt::format("{}: not counted: the program of {} changed during the suite", cell.cell.id,
                        checked->cell.spec.target));
    CertificateCell record = record_of(cell, keys_[cell.cell.id], attempt,
                                       result_.first_round.obligations, options_.folder);
    record.elapsed_ms = to_ms(spent_before_ + executor_.now());
    auto stored = append_record(options_.folder, record);
    if (stored) stored = retention_.add(record);
    remember(std::move(record));  // a violation stands even if it could not be written
    return stored;
  }

  const CertifyRequest& request_;
  const RoundsOptions& options_;
  Executor& executor_;
  Console& console_;
  RoundsResult result_;
  RecordSet records_;
  FollowUps follow_ups_{request_, options_.known_failures, records_};
  Retention retention_{options_.folder, options_.storage.keep_valid_bytes};
  std::map<std::string, int64_t> coverage_;  // situation -> times reached
  bool violated_ = false;
  bool has_new_failure_ = false;
  std::map<std::string, std::string> keys_;  // of the first and the current round, by test case
  Nanos spent_before_;                       // by the sessions that this one resumes
  std::optional<Error> error_;
};

}  // namespace

Jobs suite_jobs(const CertifyRequest& request, int wanted) {
  if (!request.hosts.empty()) return 1;  // concurrent runs would cut each other's links
  if (wanted > 0) return wanted;
  return Jobs::automatic(request.backend, request.profile.jobs_per_core);
}

Result<RoundsResult> run_rounds(const CertifyRequest& request, const RoundsOptions& options,
                                Executor& executor, Console& console) {
  return RoundRunner(request, options, executor, console).run();
}

}  // namespace assay
