#include "checkers/witness/anomalies.h"

#include <algorithm>
#include <set>

#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"

namespace assay {

Anomaly anomaly_of(const History& history, std::span<const size_t> operations,
                   std::string_view variant) {
  Anomaly anomaly{.variant = std::string(variant)};
  // A watch is wrong about the writes that the witness lists beside it.
  const auto is_watch = [&](size_t id) { return history[id].f() == f::watch; };
  const bool of_watch = std::ranges::any_of(operations, is_watch);
  std::set<std::string> keys, nodes;
  Nanos begin{-1}, end{-1};
  for (const size_t id : operations) {
    if (of_watch && !is_watch(id)) continue;
    const Operation operation = history[id];
    anomaly.in_list |= operation.f() == f::list && names_workload(history.header());
    if (!operation.key().empty()) keys.emplace(operation.key().text());
    if (!operation.node().empty()) nodes.emplace(operation.node().text());
    begin = std::max(begin, operation.invoke_time());
    const bool answered = operation.type() != OpType::kInfo;
    end = std::max(end, answered ? operation.return_time() : operation.invoke_time());
  }
  if (begin.count >= 0) {
    anomaly.begin = begin;
    anomaly.end = end;
  }
  anomaly.keys.assign(keys.begin(), keys.end());
  anomaly.nodes.assign(nodes.begin(), nodes.end());
  return anomaly;
}

void add_unlisted_anomaly(Anomaly anomaly, Verdict& verdict) {
  constexpr size_t kLocatedMax = 300;
  std::vector<Anomaly>& all = verdict.anomalies;
  if (all.size() < kLocatedMax) return all.push_back(std::move(anomaly));
  const auto same = [&](const Anomaly& other) {
    return other.variant == anomaly.variant && other.in_list == anomaly.in_list;
  };
  if (std::none_of(all.begin() + kLocatedMax, all.end(), same))
    all.push_back({.variant = std::move(anomaly.variant), .in_list = anomaly.in_list});
}

void locate_anomalies(const History& history, Verdict& verdict) {
  if (verdict.safety != Safety::kInvalid) return;
  if (verdict.anomalies.empty() && verdict.children.empty() && verdict.witness)
    verdict.anomalies.push_back(anomaly_of(history, verdict.witness->operations));
  for (Verdict& child : verdict.children) locate_anomalies(history, child);
}

}  // namespace assay
