#include "results/report/timeline.h"

#include <algorithm>
#include <unordered_map>

namespace assay::report {

Timeline timeline_of(const History& history, const Digest& digest, size_t columns) {
  Timeline timeline;
  timeline.end = std::max(digest.end, Nanos{1});
  timeline.all.resize(columns);
  timeline.latency.resize(columns);
  timeline.by_node.assign(digest.nodes.size(), std::vector<Outcomes>(columns));
  std::unordered_map<Symbol, size_t> nodes;
  for (Symbol node : digest.nodes) nodes.emplace(node, nodes.size());
  std::unordered_map<Symbol, size_t> fs;
  for (const auto& [f, outcomes] : digest.by_f) {
    fs.emplace(f, fs.size());
    timeline.by_f.emplace_back(f, LatencyDistribution());
  }
  if (!digest.timed) return timeline;
  std::vector<int64_t> load(columns);
  const double scale = static_cast<double>(columns) / static_cast<double>(timeline.end.count);
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation operation = history[id];
    const Nanos invoked = operation.invoke_time();
    const Nanos ended =
        operation.return_position() == kOpen ? timeline.end : operation.return_time();
    const double at = static_cast<double>(std::max(Nanos{0}, ended).count) * scale;
    const size_t column = std::min(columns - 1, static_cast<size_t>(at));
    const OpType type = operation.type();
    timeline.all[column].count(type);
    if (phase_of(operation) != "final")
      timeline.load_peak = std::max(timeline.load_peak, ++load[column]);
    if (const auto node = nodes.find(operation.node()); node != nodes.end()) {
      timeline.by_node[node->second][column].count(type);
    }
    if (type == OpType::kOk) {
      timeline.latency[column].add(ended - invoked);
      timeline.by_f[fs.at(operation.f())].second.add(ended - invoked);
    }
  }
  return timeline;
}

}  // namespace assay::report
