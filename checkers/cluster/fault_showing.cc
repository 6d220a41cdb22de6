#include "checkers/cluster/fault_showing.h"

#include <algorithm>
#include <set>

#include "checkers/claims/fault_traits.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/service_gaps.h"

namespace assay {
namespace {

// Of the reads or the writes in [begin, end]: when the last one was served, if a few that were sent
// after that, and after `from`, were not. Otherwise `end`.
Nanos served_until(const std::vector<ClientRequest>& requests, bool writes, Nanos begin, Nanos from,
                   Nanos end) {
  constexpr int kUnservedMin = 3;  // fewer may be chance, or still on their way
  Nanos last = begin;
  for (const ClientRequest& one : requests)
    if (one.writes == writes && one.outcome == RequestOutcome::kServed && one.end <= end)
      last = std::max(last, one.end);
  const auto is_unserved = [&](const ClientRequest& one) {
    return one.writes == writes && one.outcome != RequestOutcome::kRedirected &&
           one.begin >= std::max(last, from);
  };
  return std::ranges::count_if(requests, is_unserved) >= kUnservedMin ? last : end;
}

}  // namespace

FaultShowings::FaultShowings(const History& history, const ClusterTimeline& timeline)
    : history_(history),
      header_(history.header()),
      timeline_(timeline),
      topology_(header_),
      routing_(header_) {}

Showing FaultShowings::of(const FaultInterval& fault) {
  if (!demands_takeover(header_, fault.effect) || !is_owed_under(header_, {fault}))
    return Showing::kNothing;
  if (requests_.empty()) requests_ = client_requests(history_);
  // What follows a further fault says nothing against this one.
  const Nanos end = std::min(fault.end, timeline_.end);
  Nanos alone_until = end;
  bool began_alone = true;
  for (const FaultInterval& other : timeline_.faults) {
    if (other.asked > fault.asked) alone_until = std::min(alone_until, other.asked);
    began_alone &= other.asked >= fault.asked || other.healed_at <= fault.begin;
  }
  const Service alone = service_under(fault, alone_until);
  if (alone.went_on || (alone_until < end && service_under(fault, end).went_on))
    return Showing::kService;
  if (has_long_outage(fault.begin, end)) return Showing::kOutage;
  return began_alone && alone.last_outage > gap_max_of(header_) ? Showing::kExcusedOutage
                                                                : Showing::kNothing;
}

FaultShowings::Service FaultShowings::service_under(const FaultInterval& fault, Nanos until) const {
  // Within an election timeout, a write may still be the old leader's.
  const Nanos noticed = fault.asked + timing_of(header_).election_timeout_min;
  const std::vector<ClientRequest> requests = requests_under(fault, until);
  Nanos took_over = kNever;
  for (const ClientRequest& one : requests)
    if (one.writes && one.outcome == RequestOutcome::kServed && !one.declined &&
        one.end >= noticed && one.end <= until)
      took_over = std::min(took_over, one.end);
  const Nanos from = took_over == kNever ? fault.begin : took_over;
  const Nanos served = std::min(served_until(requests, true, fault.begin, from, until),
                                served_until(requests, false, fault.begin, from, until));
  return {.went_on = took_over != kNever && until - served <= served - fault.begin,
          .last_outage = until - served};
}

std::vector<ClientRequest> FaultShowings::requests_under(const FaultInterval& fault,
                                                         Nanos until) const {
  const std::vector<Symbol> majority =
      connected_majority(header_, {fault}, fault.begin, fault.begin);
  const auto is_member = [&](Symbol node) { return std::ranges::count(majority, node) > 0; };
  // Other shards say nothing of one that was hit, unless an action may have moved all its keys.
  std::set<int> shards;
  for (const Symbol node : topology_.nodes())
    if (const int group = topology_.group_of(node); topology_[group].shard > 0 && !is_member(node))
      shards.insert(group);
  for (const std::string& kind : header_.faults)
    if (traits_of(header_, kind).action) shards.clear();

  std::vector<ClientRequest> under;
  for (auto one = std::ranges::lower_bound(requests_, fault.begin, {}, &ClientRequest::begin);
       one != requests_.end() && one->begin < until; ++one) {
    const Symbol contact = routing_.contact(history_[one - requests_.begin()]);
    if (one->kind != f::watch && (contact.empty() || is_member(contact)) &&
        (one->shard < 0 || shards.empty() || shards.contains(one->shard)))
      under.push_back(*one);
  }
  return under;
}

bool FaultShowings::has_long_outage(Nanos from, Nanos to) {
  if (!outages_) {
    outages_.emplace();
    const Nanos allowed = gap_max_of(header_);
    const std::vector<OwedSpan> spans = owed(header_, topology_, timeline_, OwedService::kWrites);
    for (int shard = -1; shard < topology_.group_count(); ++shard) {
      if (shard >= 0 && topology_[shard].shard == 0) continue;
      for (const bool writes : {true, false}) {
        const ServiceGaps service(history_, topology_, requests_, [&](const ClientRequest& one) {
          return one.writes == writes && (shard < 0 || one.shard == shard);
        });
        for (const Outage& outage : service.outages(spans, allowed))
          if (outage.gap.length() > allowed && outage.on_every_node)
            outages_->push_back(outage.gap);
      }
    }
  }
  return std::ranges::any_of(
      *outages_, [&](const demand::Gap& gap) { return gap.begin < to && from < gap.end; });
}

}  // namespace assay
