#include "checkers/cluster/lone_nodes.h"

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/service_gaps.h"
#include "checkers/cluster/shortfall.h"

namespace assay {
namespace {

struct NodeService {
  std::string name;
  ServiceGaps::Filter includes;
};

// Each kind counts on its own, or a node that still deletes could refuse to write.
std::vector<NodeService> services_of(Symbol node, const std::vector<ClientRequest>& requests) {
  std::vector<NodeService> services{{"write", [](const ClientRequest& one) { return one.writes; }},
                                    {"read", [](const ClientRequest& one) { return !one.writes; }}};
  std::set<std::string_view> kinds;
  for (const ClientRequest& one : requests)
    if (one.node == node && one.outcome != RequestOutcome::kServed) kinds.insert(one.kind.text());
  for (const std::string_view name : kinds)
    services.push_back({std::string(name), [kind = Symbol(name)](const ClientRequest& one) {
                          return one.kind == kind;
                        }});
  return services;
}

std::vector<OwedSpan> healthy_spans(const ClusterTimeline& timeline, Symbol node) {
  std::vector<FaultInterval> faults = timeline.faults;
  std::ranges::stable_sort(faults, {}, &FaultInterval::asked);
  std::vector<OwedSpan> spans;
  Nanos begin;
  const auto add_until = [&](Nanos end) {
    if (begin < end) spans.push_back({begin, end, {node}});
  };
  for (const FaultInterval& fault : faults) {
    if (!may_stop(fault, node)) continue;
    add_until(std::min(fault.asked, timeline.end));
    begin = std::max(begin, fault.healed_at_of(node));
  }
  add_until(timeline.end);
  return spans;
}

}  // namespace

void check_lone_nodes(const History& history, const ClusterTimeline& timeline,
                      const std::vector<ClientRequest>& requests, Verdict& verdict) {
  static constexpr ClaimReader<"always_available"> kAlwaysAvailable;
  const HistoryHeader& header = history.header();
  if (!kAlwaysAvailable(header.raw)) return;
  const Topology topology(header);
  const Nanos allowed = gap_max_of(header);
  for (const int index : topology.client_nodes()) {
    const Symbol node = topology.nodes()[index];
    for (const NodeService& owed : services_of(node, requests)) {
      const ServiceGaps service(history, topology, requests, [&](const ClientRequest& request) {
        return request.node == node && owed.includes(request);
      });
      const std::vector<Outage> outages = service.outages(healthy_spans(timeline, node), allowed);
      if (outages.empty() || outages.front().gap.length() <= allowed) continue;
      const demand::Gap& gap = outages.front().gap;
      const std::string text = fmt::format(
          "{} served no {} from {} to {}, although it ran and claims to be always available "
          "(allowed: {})",
          node.text(), owed.name, format_point(gap.begin), format_point(gap.end),
          format_duration(allowed));
      const Headroom headroom = headroom_in(header, requests, gap.begin, gap.end, node, -1);
      return report_shortfall(
          history, {text, gap.begin, gap.end, {std::string(node.text())}, {}, headroom}, verdict);
    }
  }
}

}  // namespace assay
