#include "harness/suite/priorities.h"

#include <algorithm>
#include <utility>

#include "results/assessment/guarantee_status.h"

namespace assay {
namespace {

// Numbers that rise as evidence is lost. The faults count on their own, because a status shows
// only its worst cause.
std::vector<int> evidence_gaps(const Suite& suite, const std::vector<RunEvidence>& runs) {
  std::vector<int> gaps;
  for (const Obligation& obligation : suite.obligations.guarantees) {
    const GuaranteeResult row =
        assess_guarantee(obligation, suite.obligations, runs, suite.untestable);
    gaps.push_back(row.status != Status::kValid && !row.accepted);
    gaps.push_back(row.runs == 0);
    for (const RequiredFaultResult& fault : row.faults) gaps.push_back(fault.took_effect == 0);
  }
  return gaps;
}

}  // namespace

CertificateCell best_record(const SuiteCell& cell) {
  CertificateCell record = blank_record(cell);
  RunEvidence& evidence = record.evidence;
  evidence.completion = Status::kValid;
  for (const std::string& check : cell.purpose.checks) evidence.checks[check] = "";
  for (const FaultEffect effect : cell.purpose.faults)
    evidence.faults.push_back({.effect = effect, .took_effect = 1});
  if (cell.control_for) evidence.findings.push_back({.violates = {*cell.control_for}});
  return record;
}

std::set<size_t> required_cases(const Suite& suite, const std::set<size_t>& waiting,
                                const RecordSet& records, const KnownFailures& known) {
  std::vector<RunEvidence> runs;
  for (const SuiteCell& cell : suite.cells) {
    const CertificateCell* record = records.find(cell.cell.id);
    const bool is_conclusive =
        record != nullptr && !cell.control_for &&
        (record->status() == Status::kValid || is_violation(record->status()));
    runs.push_back(is_conclusive ? counted_in_suite(record->full_evidence(), known)
                                 : best_record(cell).full_evidence());
  }
  const std::vector<int> with_all = evidence_gaps(suite, runs);
  std::set<size_t> required;
  for (auto index = waiting.rbegin(); index != waiting.rend(); ++index) {
    RunEvidence run = std::exchange(runs[*index], {});
    if (!run.control_for &&
        std::ranges::equal(evidence_gaps(suite, runs), with_all, std::less_equal()))
      continue;
    runs[*index] = std::move(run);
    required.insert(*index);
  }
  return required;
}

std::vector<size_t> cases_by_value(const Suite& suite) {
  std::vector<size_t> order, repeats;
  std::set<std::string> covered;
  for (size_t index = 0; index < suite.cells.size(); ++index) {
    const SuiteCell& cell = suite.cells[index];
    const size_t before = covered.size();
    if (!cell.control_for) covered.insert(cell.features.begin(), cell.features.end());
    (covered.size() > before ? order : repeats).push_back(index);
  }
  order.insert(order.end(), repeats.begin(), repeats.end());
  return order;
}

}  // namespace assay
