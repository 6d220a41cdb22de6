#include "checkers/txn/analysis.h"

#include <algorithm>

#include "checkers/txn/atomic_reads.h"
#include "checkers/txn/consistent_view.h"

namespace assay::txn {
namespace {

Graph graph_from(Evidence& evidence, TxnModel model) {
  (model == TxnModel::kListAppend ? infer_from_lists : infer_from_registers)(evidence);
  return {evidence.history, evidence.committed, evidence.nodes, std::move(evidence.edges)};
}

}  // namespace

Analysis::Analysis(const History& history, const Writes& writes, TxnModel model,
                   const Budget& budget)
    : model_(model),
      budget_(budget),
      evidence_(history, writes),
      graph_(graph_from(evidence_, model)) {}

// Stronger models go first: real time prunes their search, and what holds for them holds below.
Outcome Analysis::decide(ConsistencyModel model) {
  for (size_t i = all_consistency_models().size(); i-- > 0;) {
    const ConsistencyModel stronger = all_consistency_models()[i];
    if (stronger.implies(model) && outcome_of(stronger) == Outcome::kHolds) return Outcome::kHolds;
  }
  if (outcomes_[model] == Outcome::kFails) return Outcome::kFails;
  for (const ConsistencyModel weaker : all_consistency_models()) {
    if (model.implies(weaker) && outcome_of(weaker) == Outcome::kFails) return Outcome::kFails;
  }
  return Outcome::kUndecided;
}

Outcome Analysis::outcome_of(ConsistencyModel model) {
  if (const auto known = outcomes_.find(model); known != outcomes_.end()) return known->second;
  const Outcome outcome = decide_alone(model);
  outcomes_[model] = outcome;
  return outcome;
}

Outcome Analysis::decide_alone(ConsistencyModel model) {
  for (const auto& [kind, sighting] : evidence_.anomalies)
    if (level_forbidding(kind) <= model.level) return Outcome::kFails;
  if (budget_.exhausted() || !records_order(evidence_.history.header(), model.order))
    return Outcome::kUndecided;
  const View view(graph_, model);
  if (find_components(view).count > 0) return Outcome::kFails;
  if (model.level == IsolationLevel::kConsistentView) {
    if (outcome_of({IsolationLevel::kReadAtomic, TxnOrder::kAny}) == Outcome::kFails)
      return Outcome::kFails;
    Refutation refutation;
    const Outcome outcome = search_consistent_view(graph_, evidence_, budget_, refutation);
    if (outcome == Outcome::kFails) refutations_[model] = std::move(refutation);
    return outcome;
  }
  if (has_only_plain_variant(model.level)) {
    Witness witness;
    const Outcome outcome = check_atomic_reads(evidence_, model_, model.level, budget_, witness);
    if (outcome == Outcome::kFails) fractured_reads_[model] = std::move(witness);
    return outcome;
  }
  // A topological order gives unread appends an order, but under snapshot isolation they may
  // overlap.
  const bool needs_search =
      model.level == IsolationLevel::kSnapshot ||
      (model.level == IsolationLevel::kSerializable && model_ == TxnModel::kRwRegister);
  if (!needs_search) return Outcome::kHolds;
  Refutation refutation;
  const Outcome outcome = search_version_orders(view, evidence_, budget_, refutation);
  if (outcome == Outcome::kFails) refutations_[model] = std::move(refutation);
  return outcome;
}

std::vector<Anomaly> Analysis::anomalies() {
  std::vector<Anomaly> anomalies;
  anomalies.reserve(evidence_.anomalies.size());
  for (const auto& [kind, sighting] : evidence_.anomalies)
    anomalies.push_back(anomaly_of(kind, sighting));
  for (const ConsistencyModel model : all_consistency_models()) {
    if (has_only_plain_variant(model.level)) continue;
    if (model.order == TxnOrder::kAny) add_cycles(model.level, anomalies);
    add_refutation(model, anomalies);
  }
  add_refutation({IsolationLevel::kConsistentView, TxnOrder::kAny}, anomalies);
  std::ranges::stable_sort(anomalies, std::less(), &Anomaly::forbidden_by);
  decide({IsolationLevel::kMonotonicAtomicView, TxnOrder::kAny});
  if (const auto weakest = fractured_reads_.begin(); weakest != fractured_reads_.end())
    anomalies.push_back({std::string(kFracturedRead), weakest->first, 1, weakest->second});
  return anomalies;
}

void Analysis::add_refutation(ConsistencyModel model, std::vector<Anomaly>& anomalies) {
  const auto explains = [&](const Anomaly& known) { return model.implies(known.forbidden_by); };
  if (decide(model) == Outcome::kFails && refutations_.contains(model) &&
      std::ranges::none_of(anomalies, explains))
    anomalies.push_back(anomaly_of(refutations_[model], model, evidence_, model_));
}

// Cycles without process and real-time edges are preferred: they violate more models.
void Analysis::add_cycles(IsolationLevel level, std::vector<Anomaly>& anomalies) {
  constexpr size_t kComponentsMax = 1000;
  for (const TxnOrder order : {TxnOrder::kAny, TxnOrder::kSession, TxnOrder::kRealTime}) {
    if (!records_order(evidence_.history.header(), order)) continue;
    if (decide({level, order}) != Outcome::kFails) continue;
    const View view(graph_, {level, order});
    std::vector<Cycle> cycles = short_cycles(view, find_components(view), kComponentsMax);
    std::ranges::stable_sort(cycles, {}, &Cycle::size);
    const size_t from_weaker_levels = anomalies.size();
    for (const Cycle& cycle : cycles) {
      Anomaly anomaly = classify(cycle);
      const auto known = std::ranges::find_if(anomalies, [&](const Anomaly& other) {
        return other.name == anomaly.name && anomaly.forbidden_by.implies(other.forbidden_by);
      });
      if (known == anomalies.end()) {
        anomaly.witness = cycle_witness(cycle, evidence_, model_);
        anomalies.push_back(std::move(anomaly));
      } else if (static_cast<size_t>(known - anomalies.begin()) >= from_weaker_levels) {
        ++known->count;
      }
    }
    if (!cycles.empty()) return;
  }
}

}  // namespace assay::txn
