#include "checkers/linearizable/explain/node_faults.h"

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/witness/serving_node.h"
#include "checkers/witness/words.h"

namespace assay::linearizable {
namespace {

bool touches_node(const FaultInterval& fault, Symbol node) {
  const auto ends = [&](const auto& link) { return link.first == node || link.second == node; };
  return std::ranges::count(fault.victims, node) > 0 || std::ranges::any_of(fault.cut, ends) ||
         std::ranges::any_of(fault.delayed, ends) || std::ranges::any_of(fault.faulty, ends);
}

bool keeps_down(const HistoryHeader& header, const FaultInterval& fault) {
  return fault.effect == FaultEffect::kCrash && !traits_of(header, fault.kind).flaps;
}

std::string links_text(const HistoryHeader& header, const FaultInterval& fault, Symbol node) {
  const bool cut = !fault.cut.empty();
  const auto& impaired = fault.faulty.empty() ? fault.delayed : fault.faulty;
  std::set<std::string_view> others;
  for (const auto& [from, to] : cut ? fault.cut : impaired) {
    if (from == node) others.insert(to.text());
    if (to == node) others.insert(from.text());
  }
  if (cut && !header.nodes.empty() && others.size() + 1 >= header.nodes.size()) return "isolated";
  if (cut) return fmt::format("partitioned from {}", fmt::join(others, ", "));
  if (fault.faulty.empty()) return fmt::format("on slow links with {}", fmt::join(others, ", "));
  return fmt::format("on faulty links ({}) with {}", fault.kind, fmt::join(others, ", "));
}

std::string node_state_text(const HistoryHeader& header, const FaultInterval& fault, Symbol node) {
  if (fault.effect == FaultEffect::kPause) return "paused";
  if (keeps_down(header, fault)) return "down";
  return fault.of_links() ? links_text(header, fault, node) : "affected by " + fault.kind;
}

// When the heal of this node was invoked. From then on the node may be working again.
Nanos heal_invoked(const History& history, const FaultInterval& fault, Symbol node) {
  const Nanos healed = fault.healed_at_of(node);
  for (const NemesisOp& op : history.nemesis())
    if (op.return_position != kOpen && op.completion.time == healed &&
        stopped_fault(op.invocation.f) == fault.kind)
      return std::min(fault.end, op.invocation.time);
  return fault.end;
}

std::string fault_span_text(const History& history, const FaultInterval& fault,
                            const Operation& operation, Symbol node) {
  const std::string begin = format_point(fault.begin);
  const Nanos healed = fault.healed_at_of(node);
  if (healed <= operation.invoke_time())
    return fmt::format("from {} to {}", begin, format_point(healed));
  const Nanos healing = heal_invoked(history, fault, node);
  if (healing >= operation.return_time()) return "since " + begin;
  return fmt::format("from {} until {} began at {}", begin,
                     keeps_down(history.header(), fault) ? "its restart" : "the heal",
                     format_point(healing));
}

}  // namespace

std::string node_faults_text(const History& history, const std::vector<FaultInterval>& faults,
                             const Operation& operation, Nanos since) {
  const Symbol node = serving_node(history.header(), operation);
  if (node.empty()) return "";
  std::vector<const FaultInterval*> told;
  for (const FaultInterval& fault : faults)
    if (fault.installed && fault.begin <= operation.return_time() && touches_node(fault, node))
      told.push_back(&fault);
  // A fault that is named must not hide another that came while it lasted.
  Nanos from = since;
  for (const FaultInterval* fault : told)
    if (fault->healed_at_of(node) >= since) from = std::min(from, fault->begin);
  std::erase_if(told, [&](const FaultInterval* fault) { return fault->healed_at_of(node) < from; });

  std::vector<std::string> clauses;
  for (auto at = told.begin(); at != told.end(); ++at) {
    const FaultInterval& fault = **at;
    const auto same_kind = [&](const FaultInterval* other) { return other->kind == fault.kind; };
    if (std::any_of(at + 1, told.end(), same_kind)) continue;
    std::string clause = fmt::format("{} {}", node_state_text(history.header(), fault, node),
                                     fault_span_text(history, fault, operation, node));
    if (const auto count = std::ranges::count_if(told, same_kind); count > 1)
      clause += fmt::format(" (the last of {} {} faults)", count, fault.kind);
    clauses.push_back(std::move(clause));
  }
  return clauses.empty() ? "" : fmt::format("{} had been {}", node.text(), listed(clauses));
}

}  // namespace assay::linearizable
