#include "checkers/txn/analysis.h"

#include <algorithm>

#include "checkers/txn/consistent_view.h"
#include "checkers/txn/visibility.h"

namespace assay::txn {

Analysis::Analysis(const History& history, const Writes& writes, TxnModel model,
                   const Budget& budget)
    : budget_(budget), evidence_(history, writes, model) {}

Outcome Analysis::known(ConsistencyModel model) const {
  for (const auto& [other, attempt] : attempts_) {
    if (attempt.outcome == Outcome::kFails && model.implies(other)) return Outcome::kFails;
    if (attempt.outcome == Outcome::kHolds && other.implies(model)) return Outcome::kHolds;
  }
  return Outcome::kUndecided;
}

Outcome Analysis::decide(ConsistencyModel model, Effort effort) {
  const auto try_stronger = [&](Effort each) {
    const auto all = all_consistency_models();
    for (auto other = all.rbegin(); *other != model; ++other)
      if (other->implies(model) && known(model) == Outcome::kUndecided) attempt(*other, each);
  };
  // Real time prunes the search of a stronger model, and what holds there holds below.
  if (needs_search(model)) try_stronger(Effort::kBrief);
  attempt(model, effort);
  for (const ConsistencyModel other : all_consistency_models())
    if (model.implies(other) && known(model) == Outcome::kUndecided) attempt(other, effort);
  try_stronger(effort);
  return known(model);
}

void Analysis::attempt(ConsistencyModel model, Effort effort) {
  if (known(model) != Outcome::kUndecided) return;
  if (attempts_.contains(model) && attempts_[model].effort >= effort) return;
  const Outcome outcome = decide_alone(model, {budget_, effort});
  attempts_[model] = {outcome, effort};
}

// A topological order gives unread appends an order, but under snapshot isolation they may overlap.
bool Analysis::needs_search(ConsistencyModel model) const {
  return model.level >= IsolationLevel::kConsistentView &&
         (model.level != IsolationLevel::kSerializable || !evidence_.is_list());
}

const Graph& Analysis::graph_for(ConsistencyModel model) {
  if (full_graph_) return *full_graph_;
  if (model.level < IsolationLevel::kConsistentView && model.order != TxnOrder::kRealTime)
    return weak_graph_ ? *weak_graph_ : weak_graph_.emplace(evidence_, TxnOrder::kSession);
  weak_graph_.reset();
  if (!evidence_.is_list()) infer_register_overwrites(evidence_);
  return full_graph_.emplace(evidence_, TxnOrder::kRealTime);
}

Outcome Analysis::decide_alone(ConsistencyModel model, SearchLimit limit) {
  for (const auto& [kind, sighting] : evidence_.anomalies)
    if (level_forbidding(kind) <= model.level) return Outcome::kFails;
  if (budget_.exhausted() || !records_order(evidence_.history.header(), model.order))
    return Outcome::kUndecided;
  if (is_about_visibility(model.level)) {
    Anomaly anomaly;
    const Outcome outcome = check_visibility(evidence_, model, limit, anomaly);
    if (outcome == Outcome::kFails) refutations_[model] = std::move(anomaly);
    return outcome;
  }
  const Graph& graph = graph_for(model);
  const View view(graph, model);
  if (find_components(view).count > 0) return Outcome::kFails;
  if (!needs_search(model)) return Outcome::kHolds;
  Refutation refutation;
  Outcome outcome = Outcome::kUndecided;
  if (model.level == IsolationLevel::kConsistentView) {
    attempt({IsolationLevel::kReadAtomic, TxnOrder::kAny}, limit.effort);
    if (known(model) == Outcome::kFails) return Outcome::kFails;
    outcome = search_consistent_view(graph, evidence_, limit, refutation);
  } else {
    outcome = search_version_orders(view, evidence_, limit, refutation);
  }
  if (outcome == Outcome::kFails) refutations_[model] = anomaly_of(refutation, model, evidence_);
  return outcome;
}

std::vector<Anomaly> Analysis::anomalies(const std::vector<ConsistencyModel>& strongest) {
  std::vector<ConsistencyModel> failed;
  for (const ConsistencyModel model : all_consistency_models()) {
    const auto covers = [&](ConsistencyModel other) { return other.implies(model); };
    if (std::ranges::any_of(strongest, covers)) failed.push_back(model);
  }
  for (auto model = failed.rbegin(); model != failed.rend(); ++model)
    decide(*model, Effort::kBrief);
  std::erase_if(failed, [&](ConsistencyModel model) { return known(model) != Outcome::kFails; });

  std::vector<Anomaly> anomalies;
  anomalies.reserve(evidence_.anomalies.size());
  for (const auto& [kind, sighting] : evidence_.anomalies)
    anomalies.push_back(anomaly_of(kind, sighting));
  std::optional<IsolationLevel> with_cycles;
  for (const ConsistencyModel model : failed) {
    if (is_about_visibility(model.level) || model.level == IsolationLevel::kConsistentView)
      continue;
    // Cycles without process and real-time edges are preferred: they violate more models.
    if (with_cycles != model.level && add_cycles(model, anomalies)) with_cycles = model.level;
    add_refutation(model, anomalies);
  }
  add_refutation({IsolationLevel::kConsistentView, TxnOrder::kAny}, anomalies);
  std::ranges::stable_sort(anomalies, std::less(), &Anomaly::forbidden_by);
  for (const ConsistencyModel model : failed)
    if (is_about_visibility(model.level)) add_refutation(model, anomalies);
  return anomalies;
}

void Analysis::add_refutation(ConsistencyModel model, std::vector<Anomaly>& anomalies) {
  const auto explains = [&](const Anomaly& other) { return model.implies(other.forbidden_by); };
  if (refutations_.contains(model) && std::ranges::none_of(anomalies, explains))
    anomalies.push_back(refutations_[model]);
}

bool Analysis::add_cycles(ConsistencyModel model, std::vector<Anomaly>& anomalies) {
  constexpr size_t kComponentsMax = 1000;
  if (!records_order(evidence_.history.header(), model.order)) return false;
  const View view(graph_for(model), model);
  std::vector<Cycle> cycles = short_cycles(view, find_components(view), kComponentsMax);
  std::ranges::stable_sort(cycles, {}, &Cycle::size);
  const size_t from_weaker_levels = anomalies.size();
  for (const Cycle& cycle : cycles) {
    Anomaly anomaly = classify(cycle);
    const auto same = std::ranges::find_if(anomalies, [&](const Anomaly& other) {
      return other.name == anomaly.name && anomaly.forbidden_by.implies(other.forbidden_by);
    });
    if (same == anomalies.end()) {
      anomaly.witness = cycle_witness(cycle, evidence_);
      anomalies.push_back(std::move(anomaly));
    } else if (static_cast<size_t>(same - anomalies.begin()) >= from_weaker_levels) {
      ++same->count;
    }
  }
  return !cycles.empty();
}

}  // namespace assay::txn
