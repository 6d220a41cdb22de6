// exposure: what could have gone wrong and been seen in this run. It judges nothing: its sentences
// say what a valid verdict is worth.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checkers/witness/facts.h"
#include "checkers/claims/claimed.h"
#include "checkers/history/op_classes.h"
#include "checkers/claims/routing.h"
#include "checkers/claims/topology.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

constexpr Nanos kDeposed = seconds(5);  // for so long a former leader is of interest

// When each node was seen to have lost leadership: another one led a later term.
struct Deposed {
  Symbol node;
  Nanos at;
  Nanos until = kNever;  // if it was elected again: its last sample before that
};

// The certain interval of a cut, and the nodes that it left together.
struct CutOff {
  Nanos begin;
  Nanos end;
  std::vector<Symbol> majority;
};

std::vector<CutOff> cuts_of(const HistoryHeader& header, const std::vector<FaultInterval>& faults) {
  std::vector<CutOff> cuts;
  for (const FaultInterval& fault : faults) {
    if (fault.cut.empty() || !fault.installed) continue;
    cuts.push_back(
        {fault.begin, fault.end, connected_majority(header, {fault}, fault.begin, fault.begin)});
  }
  return cuts;
}

struct Elections {
  std::vector<Nanos> changes;  // of leader, after the first
  std::vector<Deposed> deposed;
};

// Without terms, a node takes over when it begins to lead: an old leader that goes on saying so
// does not.
Elections elections_of(const History& history) {
  Elections elections;
  const Topology topology(history.header());
  std::map<int, std::optional<StatusSample>> leaders;  // by group
  std::map<Symbol, bool> leads;
  std::map<Symbol, Nanos> sampled;
  for (const StatusSample& sample : status_samples(history)) {
    const bool led = std::exchange(leads[sample.node], sample.role == "leader");
    const Nanos previous = std::exchange(sampled[sample.node], sample.time);
    if (sample.role != "leader") continue;
    std::optional<StatusSample>& leader = leaders[topology.group_of(sample.node)];
    const bool goes_on = sample.term < 0 && (led || (leader && leader->node == sample.node));
    if (leader && (goes_on || (sample.term >= 0 && sample.term <= leader->term))) continue;
    if (leader) {
      elections.changes.push_back(sample.time);
      if (leader->node != sample.node) elections.deposed.push_back({leader->node, sample.time});
    }
    for (Deposed& deposed : elections.deposed)
      if (deposed.node == sample.node) deposed.until = std::min(deposed.until, previous);
    leader = sample;
  }
  return elections;
}

class Exposure : public Checker {
 public:
  std::string_view name() const override { return "exposure"; }
  std::string_view summary() const override {
    return "counts the situations that can expose a bug: reads on isolated nodes and deposed "
           "leaders, indeterminate writes, elections under load";
  }
  bool applies(const History& history) const override { return history.size() > 0; }

  Verdict check(const History& history, const Budget&) const override {
    Verdict verdict{.name = "exposure"};
    const Elections elections = elections_of(history);
    const std::vector<FaultInterval> faults = fault_intervals(history);
    const std::vector<CutOff> cuts = cuts_of(history.header(), faults);
    const Routing routing(history.header());
    int64_t cut_off = 0, deposed = 0, either = 0, unknown = 0;
    for (size_t id = 0; id < history.size(); ++id) {
      const Operation operation = history[id];
      if (!op_class::looks_up(operation)) {
        unknown += operation.type() == OpType::kInfo;
      } else if (const Symbol node = routing.contact(operation); operation.type() == OpType::kOk && !node.empty()) {
        const bool isolated = was_cut_off(cuts, operation, node), former = was_deposed(elections, operation, node);
        cut_off += isolated;
        deposed += former;
        either += isolated || former;
      }
    }
    int64_t under_load = 0;
    for (Nanos at : elections.changes) under_load += operations_around(history, at);
    verdict.counts = {{"reads on nodes cut off", cut_off},
                      {"reads on deposed leaders", deposed},
                      {"unknown changes", unknown},
                      {"leader changes", static_cast<int64_t>(elections.changes.size())},
                      {"elections under load", under_load}};
    add_faults(history, faults, verdict);
    add_reconfigurations(history.header(), faults, verdict);
    const bool claimed = !history.header().faults.empty();
    // Reads that may be stale show nothing there that would be held against the target.
    if (claimed::linearizable_reads(history.header())) {
      tell(cut_off, claimed, "read was served", "reads were served",
           " by nodes isolated from the majority",
           "reads on isolated nodes: none succeeded", verdict);
      tell(deposed, claimed, "read was served", "reads were served",
           " by nodes that had lost leadership",
           "reads on nodes that had lost leadership: none succeeded", verdict);
    }
    tell(under_load, claimed, "election", "elections", " under load",
         "elections under load: none occurred", verdict);
    tell(unknown, false, "write", "writes", " of unknown outcome", "", verdict);
    verdict.reason = counted(static_cast<size_t>(either), "read", "reads") +
                     " on isolated nodes or deposed leaders, " +
                     counted(elections.changes.size(), "leader change", "leader changes") + ", " +
                     counted(static_cast<size_t>(unknown), "write", "writes") +
                     " of unknown outcome";
    return verdict;
  }

 private:
  static void tell(int64_t number, bool else_not_tested, std::string_view one,
                   std::string_view many, std::string_view what, std::string_view otherwise,
                   Verdict& verdict) {
    if (number > 0) {
      verdict.facts.emplace_back(
          fact::kCouldHaveBeenCaught,
          counted(static_cast<size_t>(number), one, many) + std::string(what));
    } else if (else_not_tested) {
      verdict.facts.emplace_back(fact::kNotTested, otherwise);
    }
  }
  // Inside the certain interval of a cut, on a node that is not of the majority.
  static bool was_cut_off(const std::vector<CutOff>& cuts, const Operation& operation, Symbol node) {
    return std::any_of(cuts.begin(), cuts.end(), [&](const CutOff& cut) {
      return operation.invoke_time() >= cut.begin && operation.return_time() <= cut.end &&
             std::find(cut.majority.begin(), cut.majority.end(), node) == cut.majority.end();
    });
  }
  static bool was_deposed(const Elections& elections, const Operation& operation, Symbol node) {
    return std::any_of(
        elections.deposed.begin(), elections.deposed.end(), [&](const Deposed& deposed) {
          return deposed.node == node && operation.invoke_time() >= deposed.at &&
                 operation.invoke_time() <= deposed.at + kDeposed &&
                 operation.return_time() <= deposed.until;
        });
  }
  static bool operations_around(const History& history, Nanos at) {
    constexpr Nanos kNear = milliseconds(500);
    size_t low = 0, high = history.size();
    while (low < high) {
      const size_t middle = low + (high - low) / 2;
      if (history[middle].invoke_time() + kNear < at) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low < history.size() && history[low].invoke_time() <= at + kNear;
  }
  static void add_reconfigurations(const HistoryHeader& header, const std::vector<FaultInterval>& faults,
                                   Verdict& verdict) {
    std::set<std::string> changes, upgraded;
    std::string upgrade_prefix;
    for (const FaultInterval& fault : faults) {
      if (!fault.bit || !fault.healed || fault.victims.empty() || is_own_fault(header, fault.kind)) continue;
      const std::string node(fault.victims.front().text());
      if (fault.effect == FaultEffect::kMembership) changes.insert(node + " (" + fault.shape + ")");
      if (fault.effect != FaultEffect::kUpgrade) continue;
      upgraded.insert(node);
      upgrade_prefix = fault.kind + ".";
    }
    if (!changes.empty())
      verdict.facts.emplace_back(fact::kCouldHaveBeenCaught,
                                 "rejoined with no data: " + listed({changes.begin(), changes.end()}));
    if (upgraded.empty()) return;
    std::string text = "upgraded " + listed({upgraded.begin(), upgraded.end()});
    if (const Value& settings = header.raw["spec"]["set"]; settings.is_object())
      for (const auto& [name, value] : settings.as_object())
        if (name.text().starts_with(upgrade_prefix) && value.is_string())
          text.append(", ").append(name.text()).append("=").append(value.as_text());
    verdict.facts.emplace_back(fact::kCouldHaveBeenCaught, text);
  }
  static void add_faults(const History& history, const std::vector<FaultInterval>& faults,
                         Verdict& verdict) {
    struct Seen {
      int64_t installed = 0, bit = 0, healed = 0;
    };
    std::map<std::string, Seen> kinds;
    for (const std::string& kind : history.header().faults) kinds[kind];
    for (const FaultInterval& fault : faults) {
      Seen& seen = kinds[fault.kind];
      seen.installed += fault.installed;
      seen.bit += fault.bit;
      seen.healed += fault.healed;
    }
    for (const auto& [kind, seen] : kinds) {
      verdict.counts.emplace_back(kind + " installed", seen.installed);
      verdict.counts.emplace_back(kind + " bit", seen.bit);
      verdict.counts.emplace_back(kind + " healed", seen.healed);
    }
  }
};

}  // namespace

const Checker& exposure_checker() {
  static const Exposure checker;
  return checker;
}

}  // namespace assay
