// Reads the faults of a history from its pairs of starts and stops. Declared in vocabulary.h.
#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/symbols_in.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/history/action_calls.h"
#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"
#include "checkers/timeline/answered_pauses.h"
#include "checkers/timeline/voters.h"

namespace assay {
namespace {

constexpr std::string_view kStart = "start-";
constexpr std::string_view kStop = "stop-";

std::string_view after_prefix(Symbol f, std::string_view prefix) {
  const std::string_view text = f.text();
  return text.starts_with(prefix) ? text.substr(prefix.size()) : std::string_view();
}

void add_evidence(std::string& evidence, std::string_view more) {
  if (more.empty()) return;
  if (!evidence.empty()) evidence += "; ";
  evidence += more;
}

std::vector<std::pair<Symbol, Symbol>> links_of(const Value& value) {
  std::vector<std::pair<Symbol, Symbol>> links;
  if (!value.is_array()) return links;
  for (const Value& link : value.as_array()) {
    if (!link.is_array() || link.as_array().size() != 2) continue;
    links.emplace_back(symbol_in(link.as_array()[0]), symbol_in(link.as_array()[1]));
  }
  return links;
}

FaultInterval started(std::string_view kind, const NemesisOp& op) {
  FaultInterval fault;
  fault.kind = kind;
  fault.asked = op.invocation.time;
  fault.shape = op.invocation.value.text_or("shape", "");
  fault.completed = op.return_position != kOpen;
  if (!fault.completed) return fault;
  const Value& value = op.completion.value;
  fault.shape = value.text_or("shape", fault.shape);
  fault.victims = symbols_in(value["victims"]);
  fault.members = symbols_in(value["members"]);
  fault.cut = links_of(value["cut"]);
  fault.acks_pass = value.bool_or("acks_pass", false);
  fault.delayed = links_of(value["delayed"]);
  fault.faulty = links_of(value["faulty"]);
  fault.installed = value.bool_or("installed", false);
  fault.bit = value.bool_or("bit", false);
  add_evidence(fault.evidence, value.text_or("evidence", ""));
  add_evidence(fault.evidence, value.text_or("error", ""));
  fault.begin = op.completion.time;
  return fault;
}

bool contains(const std::vector<Symbol>& nodes, Symbol node) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

// The nodes that a stop is for; none where it is for all.
std::vector<Symbol> named_nodes(const Value& asked) {
  std::vector<Symbol> nodes = symbols_in(asked["victims"]);
  if (const Symbol node = symbol_in(asked["node"]); !node.empty()) nodes.push_back(node);
  return nodes;
}

// `named`: the nodes that the stop is for; none where it is for all.
void stopped(FaultInterval& fault, const NemesisOp& op, const std::vector<Symbol>& named) {
  std::vector<Symbol> back;
  bool closes = true;
  if (!named.empty()) {
    if (!fault.completed) return;  // nobody knows its victims
    for (Symbol victim : fault.victims) {
      if (fault.healed_at_of(victim) != kNever) continue;
      if (contains(named, victim)) {
        back.push_back(victim);
      } else {
        closes = false;
      }
    }
    if (back.empty() && !fault.victims.empty()) return;  // it is not about this fault
  }
  if (closes) fault.end = std::min(fault.end, op.invocation.time);
  if (op.return_position == kOpen) return;
  const Value& value = op.completion.value;
  const bool healed = value.bool_or("healed", false);
  fault.bit |= value.bool_or("bit", false);
  add_evidence(fault.evidence, value.text_or("error", ""));
  if (!healed) return;
  if (closes) {
    fault.healed = true;
    fault.healed_at = op.completion.time;
  } else {
    for (Symbol victim : back) fault.back.emplace_back(victim, op.completion.time);
  }
}

// A start with "replaces": true moves a fault, with no moment of a healthy cluster between.
void replaced(FaultInterval& fault, const NemesisOp& start) {
  fault.end = std::min(fault.end, start.invocation.time);
  if (start.return_position == kOpen || !start.completion.value.bool_or("installed", false)) return;
  fault.healed = true;
  fault.healed_at = start.completion.time;
}

}  // namespace

std::string_view started_fault(Symbol f) { return after_prefix(f, kStart); }
std::string_view stopped_fault(Symbol f) { return after_prefix(f, kStop); }
Symbol start_of(std::string_view kind) { return Symbol(std::string(kStart) + std::string(kind)); }
Symbol stop_of(std::string_view kind) { return Symbol(std::string(kStop) + std::string(kind)); }

Nanos FaultInterval::healed_at_of(Symbol victim) const {
  for (const auto& [node, at] : back) {
    if (node == victim) return at;
  }
  return healed_at;
}

std::vector<FaultInterval> fault_intervals(const History& history) {
  std::vector<FaultInterval> faults;
  std::map<std::string, std::vector<size_t>, std::less<>> in_force;
  for (const NemesisOp& op : history.nemesis()) {
    if (const auto kind = started_fault(op.invocation.f); !kind.empty()) {
      std::vector<size_t>& open = in_force[std::string(kind)];
      if (op.invocation.value.bool_or("replaces", false)) {
        for (size_t i : open) replaced(faults[i], op);
        std::erase_if(open, [&](size_t i) { return faults[i].healed; });
      }
      open.push_back(faults.size());
      faults.push_back(started(kind, op));
      faults.back().effect = traits_of(history.header(), kind).effect;
    } else if (const auto ended = stopped_fault(op.invocation.f); !ended.empty()) {
      std::vector<size_t>& open = in_force[std::string(ended)];
      const std::vector<Symbol> named = named_nodes(op.invocation.value);
      for (size_t i : open) stopped(faults[i], op, named);
      // What could not be healed stays in force for the next stop.
      std::erase_if(open, [&](size_t i) { return faults[i].healed; });
    }
  }
  // An action that runs once may be interrupted, and be completed only by the final audit.
  for (const ActionCall& call : action_calls(history))
    if (const auto first = std::ranges::find(faults, call.kind, &FaultInterval::kind);
        call.in_audit && call.is_done() && first != faults.end() &&
        traits_of(history.header(), call.kind).runs_once())
      first->installed = first->bit = true;
  if (!is_foreign(history.header())) discount_answered_pauses(history, faults);
  VoterLog(history, faults).annotate(faults);
  return faults;
}

std::vector<FaultInterval> outages(const History& history) {
  std::vector<FaultInterval> faults = fault_intervals(history);
  const std::vector<StatusSample> samples = status_samples(history);
  const auto steps_by = [&](Nanos time) {
    return std::ranges::count_if(history.nemesis(),
                                 [&](const NemesisOp& op) { return op.invocation.time <= time; });
  };
  std::set<std::pair<Symbol, int64_t>> exited;  // and after how many steps
  for (const NodeExit& exit : node_exits(history)) {
    if (exit.expected && !exit.planned) continue;
    FaultInterval outage{.kind = "exit", .victims = {exit.node}, .installed = true, .bit = true};
    outage.completed = true;
    outage.asked = outage.begin = exit.time;
    for (const StatusSample& sample : samples) {
      if (sample.node != exit.node || sample.time <= exit.time || !sample.reachable()) continue;
      outage.healed = true;
      outage.end = outage.healed_at = sample.time;
      break;
    }
    // Otherwise a store could exit its way out of every obligation.
    outage.planned = exit.planned;
    if (exit.planned && !exited.emplace(exit.node, steps_by(exit.time)).second &&
        steps_by(exit.time) == steps_by(outage.healed_at))
      continue;
    faults.push_back(std::move(outage));
  }
  VoterLog(history, faults).annotate(faults);
  return faults;
}

}  // namespace assay
