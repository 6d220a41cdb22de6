// stats: how many operations of each kind ended how, how long they took, by kind and by node, and
// with which errors. It judges nothing; without client operations there is nothing to tell.
#include <map>
#include <string>
#include <unordered_map>

#include "checkers/cluster/count_names.h"
#include "checkers/cluster/extent.h"
#include "checkers/cluster/latency.h"
#include "checkers/cluster/resource_growth.h"
#include "checkers/history/episode_lines.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

struct Outcomes {
  int64_t ok = 0;
  int64_t fail = 0;
  int64_t info = 0;
  LatencyDistribution latencies;  // of those that are ok

  void add(const Operation& operation) {
    switch (operation.type()) {
      case OpType::kOk:
        ++ok;
        if (operation.invoke_time().count >= 0) {
          latencies.add(operation.return_time() - operation.invoke_time());
        }
        break;
      case OpType::kFail:
        ++fail;
        break;
      default:
        ++info;
    }
  }
};

std::string latency_text(const LatencyDistribution& latencies) {
  const auto at = [&](double q) { return format_duration(latencies.quantile(q)); };
  return "median " + at(0.5) + ", 95 % " + at(0.95) + ", 99 % " + at(0.99) + ", max " + at(1);
}

// By text, so that the order of the report does not depend on that of interning.
using Table = std::map<std::string, Outcomes>;

void put_latencies(Table& table, const std::string& what, Verdict& verdict) {
  for (auto& [name, outcomes] : table) {
    if (outcomes.latencies.count() == 0) continue;
    verdict.facts.emplace_back(what + name, latency_text(outcomes.latencies));
  }
}

class Stats : public Checker {
 public:
  std::string_view name() const override { return "stats"; }
  std::string_view summary() const override {
    return "counts and latencies by operation type and by node, and error classes";
  }
  bool applies(const History& history) const override { return history.size() > 0; }

  Verdict check(const History& history, const Budget&) const override {
    Verdict verdict{.name = "stats"};
    if (history.size() == 0) {
      verdict.safety = Safety::kVacuous;
      verdict.reason = "the history has no client operations";
      return verdict;
    }
    Table by_f, by_node;
    std::map<std::string, int64_t> errors;
    int64_t ok = 0;
    std::unordered_map<Symbol, Outcomes> of_f, of_node;
    for (size_t id = 0; id < history.size(); ++id) {
      const Operation operation = history[id];
      of_f[operation.f()].add(operation);
      if (!operation.node().empty()) of_node[operation.node()].add(operation);
      if (!operation.error_class().empty()) ++errors[std::string(operation.error_class().text())];
      ok += operation.type() == OpType::kOk;
    }
    for (auto& [name, outcomes] : of_f) by_f.emplace(name.text(), std::move(outcomes));
    for (auto& [name, outcomes] : of_node) by_node.emplace(name.text(), std::move(outcomes));
    verdict.reason = counted(history.size(), "operation", "operations") + ", " +
                     std::to_string(ok) + " of them ok";
    for (const auto& [name, outcomes] : by_f) {
      verdict.counts.emplace_back(name + " ok", outcomes.ok);
      verdict.counts.emplace_back(name + " fail", outcomes.fail);
      verdict.counts.emplace_back(name + " info", outcomes.info);
    }
    for (const auto& [name, outcomes] : by_node) {
      verdict.counts.emplace_back(name + " ok", outcomes.ok);
    }
    for (auto& [name, outcomes] : by_f) {
      if (outcomes.latencies.count() == 0) continue;
      verdict.counts.emplace_back(count_name::median_us(name), outcomes.latencies.quantile(0.5).count / 1000);
    }
    for (const auto& [name, count] : errors) verdict.counts.emplace_back("error " + name, count);
    count_extent(history, verdict);
    for (std::string& line : growing_resources(history)) verdict.facts.emplace_back(kGrowthFact, std::move(line));
    for (const auto& [line, position] : history.observations())
      if (line.f.text() == kProgramLine)
        verdict.facts.emplace_back(kProgramLine, line.value.text_or("file", ""));
    put_latencies(by_f, "latency of ", verdict);
    put_latencies(by_node, "latency on ", verdict);
    return verdict;
  }
};

}  // namespace

const Checker& stats_checker() {
  static const Stats checker;
  return checker;
}

}  // namespace assay
