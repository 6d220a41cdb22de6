#include "checkers/cluster/exercised.h"

#include <algorithm>

#include "checkers/cluster/crash_points.h"
#include "checkers/cluster/requests.h"
#include "checkers/history/audit_write.h"
#include "checkers/history/episode_lines.h"
#include "checkers/timeline/owed.h"

namespace assay {
namespace {

void add_operation_items(const History& history, ItemSet& items) {
  std::set<Symbol> served;
  for (size_t id = 0; id < history.size(); ++id) {
    if (history[id].type() != OpType::kOk) continue;
    if (audit_write_in(history[id].invoke_extra()) == AuditWrite::kLargestValue)
      items.insert(item::kLargestValue);
    const Value call = history[id].invoke_extra()["call"];  // see OwnCall
    served.insert(call.is_string() ? call.as_symbol() : history[id].f());
  }
  for (const Symbol op : served) items.insert({ItemKind::kOperation, std::string(op.text())});
}

bool leaves_send_only_node(const FaultInterval& fault) {
  const auto ends_there = [&](const auto& link) { return link.second == fault.cut.front().second; };
  return fault.acks_pass && std::ranges::all_of(fault.cut, ends_there);
}

void add_place_items(const History& history, const ClusterView& view,
                     const std::vector<FaultInterval>& faults, ItemSet& items) {
  constexpr Nanos kRecent = seconds(1);  // a fault can still undo so old a change
  const Topology topology(history.header());
  if (!topology.has_groups()) return;
  const std::vector<ClientRequest> requests = client_requests(history);
  std::set<int> named;
  for (const ClientRequest& request : requests)
    if (request.shard >= 0) named.insert(request.shard);
  for (int index = 0; index < topology.group_count(); ++index) {
    const NodeGroup& group = topology[index];
    if (named.contains(index)) items.insert(item::named_shard(group.name));
    std::map<FaultEffect, LeaderCoverage> coverage;
    for (const FaultInterval& fault : faults) {
      // Where responses name no shard, every change may have been for this one.
      const auto is_load = [&](const ClientRequest& request) {
        return request.writes && request.begin <= fault.end &&
               request.end + kRecent >= fault.asked &&
               (request.shard == index || group.shard == 0 || named.empty());
      };
      if (std::ranges::none_of(requests, is_load)) continue;
      LeaderCoverage& so_far =
          coverage.try_emplace(fault.effect, history.header(), fault.effect, index).first->second;
      const bool was_spared = !so_far.spared().empty();
      so_far.add(fault, view.leaders_at(fault.asked));
      if (was_spared && so_far.spared().empty())
        items.insert(item::place_under(group.name, fault.effect));
    }
  }
  for (const PointCrash& crash : crashes_at_points(history))
    items.insert(item::place_at_crash_points(topology[topology.group_of(Symbol(crash.node))].name));
}

}  // namespace

ItemSet exercised_items(const History& history, const ClusterView& view) {
  const HistoryHeader& header = history.header();
  const Value& configured = header.raw[item::kConfigured];
  if (!configured.is_array()) return {};
  ItemSet items;
  for (const Value& text : configured.as_array())
    if (const auto id = parse_item_id(text.is_string() ? text.as_text() : "")) items.insert(*id);
  add_operation_items(history, items);

  std::vector<FaultInterval> faults = fault_intervals(history);
  std::erase_if(faults, [](const FaultInterval& fault) { return !fault.installed || !fault.bit; });
  for (const FaultInterval& fault : faults) {
    items.insert(item::fault(fault.kind, fault.effect, is_own_fault(header, fault.kind)));
    if (leaves_send_only_node(fault)) items.insert(item::kSendOnly);
  }
  add_place_items(history, view, faults, items);

  for (const Observation& observation : history.observations()) {
    const Value& episode = observation.op.value;
    if (observation.op.f.text() != "episode") continue;
    const std::string name(episode.text_or("name", ""));
    if (episode.bool_or(kTooLate, false))
      items.insert({ItemKind::kSituation, name + kTooLateSuffix});
    if (!episode.bool_or("reached", false)) continue;
    for (const Value& names : {header.raw["sequences"], header.raw[kEpisodePairs]})
      if (names.is_array() && std::ranges::count(names.as_array(), episode["name"]) > 0)
        items.insert({ItemKind::kSituation, name});
  }
  // Only its scenarios make a client resend a change that took effect.
  if (std::ranges::count(items, ItemKind::kSituation, &ItemId::kind) == 0)
    items.erase(item::kSafeRetries);
  return items;
}

}  // namespace assay
