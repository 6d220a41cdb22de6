#include "harness/suite/choosing/checklist.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/suite/choosing/lessons.h"
#include "harness/suite/recording/records.h"

namespace assay {
namespace checklist {
namespace {

constexpr int kTriesMax = 3;  // of a test case, and of the make-ups for a goal

// Those that say something about the store.
int tries_of(const CertificateCell& record) {
  return static_cast<int>(std::ranges::count_if(record.attempts(), [](const CertificateCell* one) {
    return one->status() != Status::kFailed;
  }));
}

// A new violation is final, and an undecided history is checked again, but never replaced.
bool fell_short(const CertificateCell& record, const KnownFailures& known) {
  const RunEvidence run = record.full_evidence();
  if (run.control_for) return !run.is_detected();
  if (!run.counts() || run.is_safety_undecided || shows_violation(record, known)) return false;
  return run.completion == Status::kVacuous || run.completion == Status::kUnknown;
}

bool must_run(const PlannedRun& owed, const TestPlan& plan, const Records& records) {
  if (records.running().contains(owed.cell.id) || records.was_stopped(owed.cell.id)) return false;
  const CertificateCell* record = records.find(owed.cell.id);
  if (record == nullptr) return true;
  // A busy machine can cause a harness failure, but only once.
  const bool has_one_try = owed.cell.spec.soak || owed.purpose.repeats_failure;
  if (record->status() == Status::kFailed)
    return records.harness_failures(owed.cell.id) < (has_one_try ? 1 : 2);
  return !has_one_try && tries_of(*record) < kTriesMax && fell_short(*record, plan.policy.known);
}

// Of the checklist and its make-ups. A run that has yet to end is taken to go as planned.
std::vector<RunEvidence> evidence_to_come(const SuiteState& suite) {
  std::vector<RunEvidence> runs;
  const Records& records = suite.records;
  for (const RunSource source : {RunSource::kChecklist, RunSource::kMakeUp}) {
    for (const std::string& id : records.ids(source)) {
      if (records.running().contains(id))
        runs.push_back(best_record(*records.begun(id)).full_evidence());
      if (const CertificateCell* record = records.find(id))
        for (RunEvidence& attempt : record->evidence_of_attempts())
          runs.push_back(counted_in_suite(attempt, suite.plan.policy.known));
    }
  }
  return runs;
}

Goals open_goals(const SuiteState& suite, const std::vector<RunEvidence>& runs) {
  Goals open = suite.plan.goals;
  for (const std::string& goal : goals_reached(suite.plan.suite, runs)) open.erase(goal);
  std::map<std::string, int> tries;
  for (const std::string& id : suite.records.ids(RunSource::kMakeUp))
    for (const std::string& goal : suite.records.begun(id)->purpose.goals)
      if (suite.records.is_taken(id) && ++tries[goal] == kTriesMax) open.erase(goal);
  return open;
}

std::string make_up_id(const PlannedRun& test_case, int number) {
  return fmt::format("{}.make-up-{}", test_case.cell.id, number);
}

// The runs of a test case on the checklist, and as a make-up.
std::vector<std::string> runs_for_goals(const PlannedRun& test_case, const Records& records) {
  std::vector<std::string> ids;
  while (records.is_taken(make_up_id(test_case, static_cast<int>(ids.size()) + 1)))
    ids.push_back(make_up_id(test_case, static_cast<int>(ids.size()) + 1));
  if (test_case.need != Need::kOptional) ids.push_back(test_case.cell.id);
  return ids;
}

// Nothing if it would only meet the same trouble again, or has had its tries.
std::optional<PlannedRun> make_up_from(const PlannedRun& test_case, const SuiteState& suite) {
  const std::vector<std::string> earlier = runs_for_goals(test_case, suite.records);
  PlannedRun run = test_case;
  avoid_all(suite, run);
  int tries = 0;
  for (const std::string& id : earlier) {
    const CertificateCell* record = suite.records.find(id);
    if (record == nullptr || suite.records.running().contains(id)) return std::nullopt;
    if (record->evidence.is_safety_undecided || record->status() == Status::kFailed)
      return std::nullopt;
    if (shows_violation(*record, suite.plan.policy.known) &&
        record->evidence.purpose.avoided == run.purpose.avoided)
      return std::nullopt;
    tries += std::ssize(record->attempts());
  }
  if (tries >= kTriesMax) return std::nullopt;
  run.cell.id = make_up_id(
      test_case, static_cast<int>(earlier.size()) + (test_case.need == Need::kOptional ? 1 : 0));
  run.purpose.source = RunSource::kMakeUp;
  run.purpose.origin = test_case.cell.id;
  lengthen(run, suite.records.has_new_failure() ? 1 : tries + 1);
  return run;
}

}  // namespace
}  // namespace checklist

std::vector<const PlannedRun*> waiting_on_checklist(const TestPlan& plan, const Records& records) {
  std::vector<const PlannedRun*> waiting;
  for (const PlannedRun& owed : plan.checklist)
    if (checklist::must_run(owed, plan, records)) waiting.push_back(&owed);
  return waiting;
}

std::optional<PlannedRun> next_on_checklist(const SuiteState& suite) {
  for (const PlannedRun* owed : waiting_on_checklist(suite.plan, suite.records)) {
    const CertificateCell* record = suite.records.find(owed->cell.id);
    if (owed->need != Need::kRequired && record == nullptr && !suite.ends_before_limit(*owed))
      continue;
    PlannedRun run = *owed;
    avoid_all(suite, run);
    if (record == nullptr) return run;
    run.cell.attempt = static_cast<int>(record->attempts().size()) + 1;
    lengthen(run, std::min(checklist::tries_of(*record) + 1, checklist::kTriesMax));
    return run;
  }
  return std::nullopt;
}

std::optional<PlannedRun> make_up_for_open_goal(const SuiteState& suite) {
  std::vector<RunEvidence> runs = checklist::evidence_to_come(suite);
  const Goals open = checklist::open_goals(suite, runs);
  if (open.empty()) return std::nullopt;
  const auto served_by = [&](const PlannedRun& run) {
    runs.push_back(best_record(run).full_evidence());
    Goals served = goals_reached(suite.plan.suite, runs);
    runs.pop_back();
    std::erase_if(served, [&](const std::string& goal) { return !open.contains(goal); });
    return served;
  };
  std::vector<const PlannedRun*> cases;
  for (const PlannedRun& one : suite.plan.written)
    if (!one.purpose.beyond_claims) cases.push_back(&one);
  // What has missed a goal once is likely to miss it again.
  std::ranges::stable_sort(cases, {}, [&](const PlannedRun* one) {
    return std::pair(checklist::runs_for_goals(*one, suite.records).size(), one->duration);
  });
  for (const PlannedRun* test_case : cases) {
    if (served_by(*test_case).empty()) continue;
    auto run = checklist::make_up_from(*test_case, suite);
    // A suite that has failed keeps its time.
    if (!run || (suite.records.has_new_failure() && !suite.has_time_for(*run))) continue;
    run->purpose.goals = served_by(*run);
    if (!run->purpose.goals.empty()) return run;
  }
  return std::nullopt;
}

}  // namespace assay
