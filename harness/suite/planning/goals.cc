#include "harness/suite/planning/goals.h"

#include <algorithm>
#include <span>
#include <utility>

#include "checkers/base/formatting.h"
#include "harness/suite/recording/records.h"
#include "results/assessment/guarantee_status.h"

namespace assay {
namespace goals {
namespace {

// Empties as many of the candidates in `runs` as `all` goals allow, the last ones first, and
// returns the others. Most can go, so it tries many at a time.
std::vector<size_t> drop_needless(const Suite& suite, const Goals& all,
                                  std::span<const size_t> candidates,
                                  std::vector<RunEvidence>& runs) {
  std::map<size_t, RunEvidence> dropped;
  for (const size_t index : candidates) dropped[index] = std::exchange(runs[index], {});
  if (std::ranges::includes(goals_reached(suite, runs), all)) return {};
  for (auto& [index, run] : dropped) runs[index] = std::move(run);
  if (candidates.size() == 1) return {candidates.front()};
  const size_t half = candidates.size() / 2;
  std::vector<size_t> needed = drop_needless(suite, all, candidates.subspan(half), runs);
  std::ranges::copy(drop_needless(suite, all, candidates.first(half), runs),
                    std::back_inserter(needed));
  return needed;
}

}  // namespace
}  // namespace goals

CertificateCell best_record(const PlannedRun& run) {
  CertificateCell record = blank_record(run);
  RunEvidence& evidence = record.evidence;
  evidence.completion = Status::kValid;
  evidence.exercised = run.items;
  for (const std::string& check : run.purpose.checks) evidence.checks[check] = "";
  for (const FaultEffect effect : run.purpose.faults)
    evidence.faults.push_back({.effect = effect, .took_effect = 1});
  if (run.control_for) evidence.findings.push_back({.violates = {*run.control_for}});
  return record;
}

Goals goals_reached(const Suite& suite, const std::vector<RunEvidence>& runs) {
  UntestableFaults untestable = suite.untestable.with_left_out(runs);
  // The gate may yet accept what a trigger left out, and then needs all the other evidence.
  std::set<FaultEffect> avoided;
  for (const auto& [fault, reason] : untestable.reasons)
    if (reason == kAvoidsFailure) avoided.insert(fault);
  for (const FaultEffect fault : avoided) untestable.allowed.emplace(required_fault_name(fault));
  Goals goals;
  for (const Obligation& obligation : suite.obligations.guarantees) {
    const GuaranteeResult row = assess_guarantee(obligation, suite.obligations, runs, untestable);
    const std::string name = row_id(row.guarantee, row.level);
    const bool is_decided =
        row.status == Status::kValid || row.accepted || is_violation(row.status);
    if (is_decided) goals.insert(name);
    if (is_decided || row.runs > 0) goals.insert("a check of " + name);
    for (const RequiredFaultResult& fault : row.faults)
      if (is_violation(row.status) || (fault.is_met && fault.runs > 0) ||
          avoided.contains(fault.fault))
        goals.insert(fmt::format("{} under {}", name, required_fault_name(fault.fault)));
  }
  const ItemSet declared = suite.inventory.required();
  for (const RunEvidence& run : runs)
    for (const ItemSet& items : {run.tested_items(), run.purpose.left_out})
      for (const ItemId& id : items)
        if (declared.contains(id)) goals.insert(id.text());
  return goals;
}

void require_goals(Suite& suite) {
  std::vector<RunEvidence> runs;
  std::vector<size_t> candidates;
  for (const PlannedRun& run : suite.cells) {
    if (run.need != Need::kRequired) candidates.push_back(runs.size());
    runs.push_back(best_record(run).full_evidence());
  }
  const Goals all = goals_reached(suite, runs);
  // What may break the store beyond its claims is dropped first, and then the longest.
  std::ranges::stable_sort(candidates, {}, [&](size_t index) {
    return std::pair(suite.cells[index].purpose.beyond_claims, suite.cells[index].duration);
  });
  for (const size_t index : goals::drop_needless(suite, all, candidates, runs))
    suite.cells[index].need = Need::kRequired;
}

}  // namespace assay
