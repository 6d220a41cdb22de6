#include "results/report/digest.h"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "checkers/history/api_call.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/own_calls.h"
#include "checkers/claims/topology.h"
#include "results/report/markup.h"
#include "results/report/words.h"

namespace assay::report {
namespace {

// Counts by symbol, in order of first appearance.
class Tally {
 public:
  Outcomes& operator[](Symbol symbol) {
    const auto [at, added] = index_.try_emplace(symbol, entries_.size());
    if (added) entries_.emplace_back(symbol, Outcomes{});
    return entries_[at->second].second;
  }
  std::vector<std::pair<Symbol, Outcomes>> take() { return std::move(entries_); }

 private:
  std::unordered_map<Symbol, size_t> index_;
  std::vector<std::pair<Symbol, Outcomes>> entries_;
};

void count_operations(const History& history, Digest& digest) {
  Tally by_f;
  Tally by_node;
  for (const std::string& node : history.header().nodes) by_node[Symbol(node)];
  std::unordered_map<Symbol, int64_t> errors;
  std::unordered_set<Symbol> keys;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation operation = history[id];
    const OpType type = operation.type();
    digest.all.count(type);
    by_f[operation.f()].count(type);
    if (!operation.node().empty()) by_node[operation.node()].count(type);
    if (!operation.key().empty()) keys.insert(operation.key());
    if (!operation.error_class().empty()) ++errors[operation.error_class()];
    if (type == OpType::kInfo && operation.f() != f::read && operation.f() != f::api_read &&
        operation.f() != f::watch && operation.f() != f::log_poll &&
        declares_change(operation.invoke_extra()) != false)
      ++digest.unknown_updates;
  }
  digest.by_f = by_f.take();
  digest.by_node = by_node.take();
  digest.keys = static_cast<int64_t>(keys.size());
  digest.by_error.assign(errors.begin(), errors.end());
  std::sort(digest.by_error.begin(), digest.by_error.end(), [](const auto& a, const auto& b) {
    return a.second != b.second ? a.second > b.second : a.first.text() < b.first.text();
  });
  for (size_t id = 0; id < history.size() && !errors.empty() && digest.error_example.empty(); ++id)
    if (history[id].error_class() == digest.by_error[0].first) digest.error_example = history[id].error_text();
}

std::vector<FaultCount> count_faults(const History& history, const Digest& digest) {
  std::vector<FaultCount> counts;
  const auto of_kind = [&](const std::string& kind) -> FaultCount& {
    for (FaultCount& count : counts) {
      if (count.kind == kind) return count;
    }
    counts.push_back({kind});
    return counts.back();
  };
  for (const std::string& kind : history.header().faults) of_kind(kind);
  for (const FaultInterval& interval : digest.intervals) {
    FaultCount& count = of_kind(interval.kind);
    ++count.started;
    count.installed += interval.installed;
    count.bit += interval.bit;
    count.healed += interval.healed;
  }
  const bool is_observed = !history.header().faults.empty() ||
                           std::ranges::any_of(history.nemesis(), [](const NemesisOp& op) {
                             return op.completion.value["installed"].is_bool();
                           });
  for (FaultCount& count : counts) count.is_observed = is_observed || count.bit > 0;
  return counts;
}

int64_t count_elections(const std::vector<StatusSample>& samples, const Topology& topology) {
  std::set<std::pair<int64_t, Symbol>> leaders;
  std::set<int> groups;
  for (const StatusSample& sample : samples) {
    if (sample.role != "leader") continue;
    leaders.emplace(sample.term, sample.node);
    groups.insert(topology.group_of(sample.node));
  }
  return std::ssize(leaders) - std::ssize(groups);
}

}  // namespace

Digest digest_of(const History& history) {
  Digest digest;
  digest.timed = has_times(history);
  digest.end = history.end_time();
  count_operations(history, digest);
  for (const auto& [node, outcomes] : digest.by_node) digest.nodes.push_back(node);
  digest.intervals = fault_intervals(history);
  digest.samples = status_samples(history);
  digest.clocks = clock_offsets(history);
  digest.faults = count_faults(history, digest);
  digest.elections = count_elections(digest.samples, Topology(history.header()));
  return digest;
}

std::string outcomes_text(const Outcomes& outcomes) {
  return grouped(outcomes.ok) + " ok, " + grouped(outcomes.fail) + " fail, " +
         grouped(outcomes.info) + " info";
}

std::string fault_text(const FaultCount& count) {
  std::string out = count.kind + " " + grouped(count.started);
  if (count.started == 0) return out + " (never injected)";
  if (!count.is_observed) return out + " (effect not recorded)";
  if (count.bit == count.started) return out + " (all took effect)";
  return out + " (" + grouped(count.bit) + " took effect)";
}

}  // namespace assay::report
