#include "harness/suite/planning/priorities.h"

#include <algorithm>
#include <utility>

#include "results/assessment/guarantee_status.h"

namespace assay {
namespace {

// Numbers that rise as evidence is lost. The faults count on their own, because a status shows
// only its worst cause.
std::vector<int> evidence_gaps(const Suite& suite, const std::vector<RunEvidence>& runs) {
  std::vector<int> gaps;
  UntestableFaults untestable = suite.untestable.with_left_out(runs);
  // The gate may yet accept what a trigger left out, and then needs all the other evidence.
  for (const auto& [fault, reason] : untestable.reasons)
    if (reason == kAvoidsFailure) untestable.allowed.emplace(required_fault_name(fault));
  for (const Obligation& obligation : suite.obligations.guarantees) {
    const GuaranteeResult row = assess_guarantee(obligation, suite.obligations, runs, untestable);
    gaps.push_back(row.status != Status::kValid && !row.accepted);
    gaps.push_back(row.runs == 0);
    for (const RequiredFaultResult& fault : row.faults) gaps.push_back(fault.took_effect == 0);
  }
  return gaps;
}

using ItemPair = std::pair<ItemId, ItemId>;

// Of faults and actions with each other, and of those and situations with the workload.
std::set<ItemPair> pairs_of(const SuiteCell& cell) {
  const auto is_fault = [](const ItemId& id) {
    return id.kind == ItemKind::kFault || id.kind == ItemKind::kAction;
  };
  std::set<ItemPair> pairs;

  for (const ItemId& a : cell.items)
    for (const ItemId& b : cell.items)
      if (a.kind == ItemKind::kWorkload ? is_fault(b) || b.kind == ItemKind::kSituation
                                        : is_fault(a) && is_fault(b) && a < b)
        pairs.emplace(a, b);
  return pairs;
}

// Sorts the cells from `first` on by the pairs that they add. A pair counts the more, the fewer
// cells have it.
void sort_by_new_pairs(const Suite& suite, std::vector<size_t>& order, size_t first) {
  std::vector<std::set<ItemPair>> pairs(suite.cells.size());
  std::ranges::transform(suite.cells, pairs.begin(), pairs_of);
  std::map<ItemPair, int> uncovered;  // with the number of cells
  for (const auto& of_cell : pairs)
    for (const ItemPair& pair : of_cell) ++uncovered[pair];
  const auto gain = [&](size_t index) {
    double sum = 0;
    for (const ItemPair& pair : pairs[index])
      if (const auto found = uncovered.find(pair); found != uncovered.end())
        sum += 1.0 / found->second;
    return sum;
  };
  for (auto next = order.begin(); next != order.end(); ++next) {
    if (next >= order.begin() + first) {
      const auto best = std::ranges::max_element(next, order.end(), {}, gain);
      std::rotate(next, best, best + 1);
    }
    for (const ItemPair& pair : pairs[*next]) uncovered.erase(pair);
  }
}

}  // namespace

CertificateCell best_record(const SuiteCell& cell) {
  CertificateCell record = blank_record(cell);
  RunEvidence& evidence = record.evidence;
  evidence.completion = Status::kValid;
  evidence.exercised = cell.items;
  for (const std::string& check : cell.purpose.checks) evidence.checks[check] = "";
  for (const FaultEffect effect : cell.purpose.faults)
    evidence.faults.push_back({.effect = effect, .took_effect = 1});
  if (cell.control_for) evidence.findings.push_back({.violates = {*cell.control_for}});
  return record;
}

std::set<size_t> required_cases(const Suite& suite, const std::set<size_t>& waiting,
                                const Ledger& records, const KnownFailures& known) {
  std::vector<RunEvidence> runs;
  for (const SuiteCell& cell : suite.cells) {
    const CertificateCell* record = records.find(cell.cell.id);
    const bool is_conclusive =
        record != nullptr && !cell.control_for &&
        (record->status() == Status::kValid || is_violation(record->status()) ||
         (cell.is_pack() && record->status() == Status::kVacuous));  // it does not run again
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
  ItemSet missing = suite.inventory.required();
  const auto take = [&](const ItemSet& items) {
    return std::erase_if(missing, [&](const ItemId& id) { return items.contains(id); }) > 0;
  };
  for (const RunEvidence& run : runs) take(run.tested_items());
  for (const size_t index : waiting) {
    if (suite.cells[index].priority != CasePriority::kRequired) continue;
    take(suite.cells[index].items);
    required.insert(index);
  }
  for (const size_t index : waiting)
    if (take(suite.cells[index].items)) required.insert(index);
  // Only a run's record says that an item was left out on purpose.
  for (const RunEvidence& run : runs) take(run.purpose.left_out);
  for (const size_t index : required) take(suite.cells[index].purpose.left_out);
  for (const size_t index : waiting)
    if (take(suite.cells[index].purpose.left_out)) required.insert(index);
  return required;
}

bool is_last_chance(const Suite& suite, const SuiteCell& cell, const Ledger& records) {
  ItemSet missing = suite.inventory.required();
  std::erase_if(missing, [&](const ItemId& id) { return !cell.items.contains(id); });
  const auto take = [&](const ItemSet& items) {
    for (const ItemId& id : items) missing.erase(id);
  };
  for (const SuiteCell& other : suite.cells) {
    if (const CertificateCell* record = records.find(other.cell.id)) {
      for (const CertificateCell* attempt : record->attempts())
        take(attempt->full_evidence().tested_items());
    } else {
      take(other.items);
    }
  }
  return !missing.empty();
}

std::vector<size_t> cases_by_value(const Suite& suite) {
  std::vector<size_t> order, repeats;
  std::set<std::string> covered;
  for (size_t index = 0; index < suite.cells.size(); ++index) {
    const SuiteCell& cell = suite.cells[index];
    const size_t before = covered.size();
    if (cell.priority != CasePriority::kLast) {
      covered.insert(cell.variations.begin(), cell.variations.end());
      for (const ItemId& id : cell.items) covered.insert(id.text());
    }
    (covered.size() > before || cell.priority == CasePriority::kRequired ? order : repeats)
        .push_back(index);
  }
  const size_t novel = order.size();
  order.insert(order.end(), repeats.begin(), repeats.end());
  sort_by_new_pairs(suite, order, novel);
  std::stable_partition(order.begin(), order.end(), [&](size_t index) {
    return suite.cells[index].priority != CasePriority::kLast;
  });
  return order;
}

}  // namespace assay
