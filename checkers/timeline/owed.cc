#include "checkers/timeline/owed.h"

#include <algorithm>
#include <set>

#include "checkers/claims/claimed.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/history/stalls.h"
#include "checkers/timeline/backoff.h"

namespace assay {
namespace {

bool is_among(const std::vector<Symbol>& nodes, Symbol node) {
  return std::ranges::count(nodes, node) > 0;
}

// A stated recovery time is the outage that clients may see, so it includes starting and catching
// up. The default follows from election timeouts alone.
bool states_recovery_time(const HistoryHeader& header) {
  return header.raw["timing"].int_or("recovery_time", 0) > 0;
}

std::vector<FaultInterval> impairments(const HistoryHeader& header,
                                       const ClusterTimeline& timeline) {
  std::vector<FaultInterval> all = timeline.faults;
  // A node that is being rebuilt is missing, but need not disturb the others.
  std::erase_if(all, [&](const FaultInterval& fault) {
    const FaultTraits traits = traits_of(header, fault.kind);
    return traits.is_online() && !traits.rebuilds();
  });
  for (FaultInterval& fault : all)
    if (traits_of(header, fault.kind).is_online()) fault.effect = FaultEffect::kPause;
  for (FaultInterval& fault : all) {
    const bool restarts =
        fault.effect == FaultEffect::kCrash || fault.effect == FaultEffect::kPowerLoss;
    if (restarts && fault.healed && states_recovery_time(header) &&
        !traits_of(header, fault.kind).flaps)
      fault.healed_at = fault.end;
  }
  all.insert(all.end(), timeline.backoffs.begin(), timeline.backoffs.end());
  return all;
}

// The cluster at one time.
class ClusterMoment {
 public:
  ClusterMoment(const HistoryHeader& header, const Topology& topology,
                const std::vector<FaultInterval>& faults, Nanos time, std::vector<Symbol> leaders,
                const std::vector<Symbol>& catching_up = {}, std::vector<VoterRange> voters = {})
      : header_(header),
        topology_(topology),
        time_(time),
        leaders_(std::move(leaders)),
        voters_(std::move(voters)) {
    for (const FaultInterval& fault : faults)
      if (fault.asked <= time && time <= fault.healed_at) faults_.push_back(fault);
    quorum_ = majority_without(catching_up);
    // A partial partition leaves several majorities, and the leader's is the one that serves.
    for (const Symbol leader : leaders_) {
      if (leader.empty() || is_among(quorum_, leader)) continue;
      std::vector<Symbol> excluded = catching_up;
      std::ranges::copy(badly_linked_to(leader), std::back_inserter(excluded));
      if (auto own = majority_without(excluded); is_among(own, leader)) quorum_ = std::move(own);
    }
  }

  // Whether no group that is needed may have had to elect since the quorum was `earlier`.
  bool keeps_leaders_of(const std::vector<Symbol>& earlier) const {
    for (int i = 0; i < topology_.group_count(); ++i) {
      if (!topology_[i].is_needed() || topology_[i].type == GroupType::kStateless) continue;
      const bool unchanged = std::ranges::all_of(topology_[i].nodes(), [&](int node) {
        return is_among(earlier, topology_.nodes()[node]) ==
               is_among(quorum_, topology_.nodes()[node]);
      });
      if (!unchanged && !(is_among(earlier, leaders_[i]) && is_among(quorum_, leaders_[i])))
        return false;
    }
    return true;
  }

  const std::vector<Symbol>& quorum() const { return quorum_; }

  bool owes(OwedService service) const {
    // A primary without failover may wait for any of its replicas.
    const bool needs_all = !claimed::guaranteed_failover(header_.raw) ||
                           (service == OwedService::kWrites && !claimed::failover(header_.raw));
    if (quorum_.empty() || (needs_all && quorum_.size() < header_.nodes.size())) return false;
    // A store may stop writing on purpose, as etcd does when one disk is full.
    if (service == OwedService::kWrites &&
        std::ranges::any_of(faults_, [this](const FaultInterval& one) { return degrades(one); }))
      return false;
    return std::ranges::none_of(topology_.nodes(), [this](Symbol node) {
      const int group = topology_.group_of(node);
      return !is_stateless(node) && topology_[group].is_needed() &&
             !is_among(quorum_, leaders_[group]) && disturbs(node);
    });
  }

 private:
  bool is_stateless(Symbol node) const {
    return topology_[topology_.group_of(node)].type == GroupType::kStateless;
  }

  std::vector<Symbol> majority_without(const std::vector<Symbol>& nodes) const {
    std::vector<FaultInterval> faults = faults_;
    for (const Symbol node : nodes) faults.emplace_back(stopped_node(node)).voters = voters_;
    return healthy_quorum(header_, topology_, faults, time_, time_, leaders_);
  }

  std::vector<Symbol> badly_linked_to(Symbol node) const {
    std::vector<Symbol> peers;
    for (const FaultInterval& fault : faults_)
      for (const auto* links : {&fault.cut, &fault.delayed, &fault.faulty})
        for (const auto& [from, to] : *links)
          if (from == node || to == node) peers.push_back(from == node ? to : from);
    return peers;
  }

  // A custom fault that declares no effect may do anything to its victims.
  bool degrades(const FaultInterval& fault) const {
    if (fault.of_links()) return !fault.delayed.empty() || !fault.faulty.empty();
    static constexpr ClaimReader<"disk_failover"> kDiskFailover;
    const FaultTraits traits = traits_of(header_, fault.kind);
    return fault.effect == FaultEffect::kOther ||
           (traits.degrades && !(traits.fails_calls() && kDiskFailover(header_.raw)));
  }

  // Consensus protocols promise no election while an unhealthy node still reaches the quorum.
  bool disturbs(Symbol node) const {
    const auto holds = [&](const FaultInterval& fault) {
      return is_among(fault.victims, node) && fault.healed_at_of(node) >= time_;
    };
    const auto silences = [&](const FaultInterval& fault) {
      if (!fault.of_links()) return holds(fault) && !degrades(fault);
      // Beside a send-only node there is a quorum only if the store claims to tolerate one.
      return fault.acks_pass || std::ranges::all_of(quorum_, [&](Symbol member) {
               return is_stateless(member) ||
                      std::ranges::count(fault.cut, std::pair(node, member)) > 0;
             });
    };
    const auto in_quorum = [this](Symbol peer) { return is_among(quorum_, peer); };
    const bool is_hit = std::ranges::any_of(faults_, holds) ||
                        std::ranges::any_of(badly_linked_to(node), in_quorum);
    return is_hit && !in_quorum(node) && std::ranges::none_of(faults_, silences);
  }

  const HistoryHeader& header_;
  const Topology& topology_;
  const Nanos time_;
  const std::vector<Symbol> leaders_;  // by group
  const std::vector<VoterRange> voters_;
  std::vector<FaultInterval> faults_;
  std::vector<Symbol> quorum_;
};

}  // namespace

FaultInterval stopped_node(Symbol node) {
  return {.victims = {node}, .completed = true, .effect = FaultEffect::kPause};
}

ClusterTimeline cluster_timeline(const History& history) {
  ClusterTimeline timeline{outages(history), with_backoffs(history, {}), ClusterView(history),
                           history.end_time()};
  // Unexpected exits follow the injected faults.
  for (size_t i = fault_intervals(history).size(); i < timeline.faults.size(); ++i)
    timeline.faults[i].effect = FaultEffect::kCrash;
  timeline.faults = with_actual_stalls(history, timeline.faults);
  timeline.voters = VoterLog(history, timeline.faults);
  timeline.voters.annotate(timeline.backoffs);
  return timeline;
}

std::vector<OwedSpan> owed(const HistoryHeader& header, const Topology& topology,
                           const ClusterTimeline& timeline, OwedService service) {
  const std::vector<FaultInterval> faults = impairments(header, timeline);
  std::set<Nanos> bounds{Nanos{}, timeline.end};
  for (const FaultInterval& fault : faults) {
    bounds.insert({fault.asked, fault.begin, fault.end, fault.healed_at});
    for (const auto& [node, time] : fault.back) bounds.insert(time);
  }
  for (const Nanos time : timeline.view.leader_changes()) bounds.insert(time);
  std::vector<ClusterView::CatchUp> catch_ups;
  if (!states_recovery_time(header)) catch_ups = timeline.view.catch_ups();
  for (const auto& [node, begin, end] : catch_ups) bounds.insert({begin, end});

  std::vector<OwedSpan> spans;
  for (auto bound = bounds.begin(); *bound < timeline.end; ++bound) {
    const Nanos begin = *bound, end = *std::next(bound);
    std::vector<Symbol> catching_up;
    for (const ClusterView::CatchUp& one : catch_ups)
      if (one.begin <= begin && end <= one.end) catching_up.push_back(one.node);
    const ClusterMoment moment(header, topology, faults, begin + Nanos{1},
                               timeline.view.leaders_at(begin), catching_up,
                               timeline.voters.during(begin, end));
    if (!moment.owes(service)) continue;
    const bool follows = !spans.empty() && spans.back().end == begin;
    if (follows && spans.back().quorum == moment.quorum()) {
      spans.back().end = end;
    } else {
      spans.push_back(
          {begin, end, moment.quorum(), follows && moment.keeps_leaders_of(spans.back().quorum)});
    }
    spans.back().voters = timeline.voters.during(spans.back().begin, end);
  }
  return spans;
}

bool is_owed_under(const HistoryHeader& header, std::vector<FaultInterval> faults) {
  for (FaultInterval& fault : faults) {
    fault.asked = fault.begin = {};
    fault.end = fault.healed_at = kNever;
  }
  const Topology topology(header);
  std::vector<Symbol> primaries;
  for (const NodeGroup& group : topology.groups())
    primaries.push_back(primary_of(header, topology, group));
  return ClusterMoment(header, topology, faults, {}, primaries).owes(OwedService::kReads);
}

// A custom fault that declares no effect may do anything to any node.
bool may_stop(const FaultInterval& fault, Symbol node) {
  return !fault.of_links() &&
         (!fault.completed || fault.effect == FaultEffect::kOther || is_among(fault.victims, node));
}

bool demands_takeover(const HistoryHeader& header, FaultEffect effect) {
  using enum FaultEffect;
  return (effect == kPartition || effect == kPause || effect == kCrash) &&
         claimed::failover(header.raw);
}

LeaderCoverage::LeaderCoverage(const HistoryHeader& header, FaultEffect effect,
                               std::optional<int> group)
    : header_(&header), topology_(header), spared_(header.nodes) {
  std::erase_if(spared_, [&](const std::string& node) {
    const int own = topology_.group_of(Symbol(node));
    return topology_[own].type > reach_of(effect) || own != group.value_or(own);
  });
}

bool LeaderCoverage::hits(const FaultInterval& fault, Symbol node) const {
  if (!fault.of_links()) return is_among(fault.victims, node);
  const auto quorum = connected_majority(*header_, {fault}, fault.asked, fault.asked);
  if (is_among(quorum, node)) return false;
  const auto cut_off = std::ranges::count(fault.cut, node, &std::pair<Symbol, Symbol>::first);
  // Voters may change or be uncertain, so the node must also lose most nodes, whoever votes.
  if (!fault.voters.empty())
    return 2 * cut_off > std::ranges::count_if(topology_.nodes(), [this](Symbol one) {
             return topology_[topology_.group_of(one)].type != GroupType::kStateless;
           });
  // Another group without a quorum does not mean that this node was hit.
  return !quorum.empty() || !topology_.has_groups() || 2 * cut_off >= std::ssize(topology_.nodes());
}

bool LeaderCoverage::must_replace(const FaultInterval& fault, Symbol node) const {
  FaultInterval loss = stopped_node(node);
  loss.voters = fault.voters;
  return demands_takeover(*header_, fault.effect) && is_owed_under(*header_, {loss});
}

void LeaderCoverage::add(const FaultInterval& fault, const std::vector<Symbol>& leaders,
                         Takeover takeover) {
  const auto tests = [&](Symbol node) {
    return hits(fault, node) && (takeover == Takeover::kSeen || !must_replace(fault, node));
  };
  const auto group_of = [this](const std::string& node) {
    return topology_.group_of(Symbol(node));
  };
  for (int i = 0; i < topology_.group_count(); ++i) {
    const size_t hit = std::erase_if(spared_, [&](const std::string& node) {
      return group_of(node) == i && tests(leaders[i].empty() ? Symbol(node) : leaders[i]);
    });
    if (hit > 0 &&
        (topology_[i].type != GroupType::kData || std::ranges::count(spared_, i, group_of) == 0))
      std::erase_if(spared_, [&](const std::string& node) {
        return topology_[group_of(node)].kind == topology_[i].kind;
      });
  }
}

}  // namespace assay
