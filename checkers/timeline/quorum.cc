#include "checkers/timeline/quorum.h"

#include <algorithm>
#include <bit>
#include <functional>
#include <set>

#include "checkers/claims/claimed.h"
#include "checkers/timeline/cluster_view.h"

namespace assay {
namespace {

bool overlaps(const FaultInterval& fault, Nanos from, Nanos to) {
  return fault.asked <= to && fault.healed_at >= from;
}

// Whether a member still hears a node that cannot hear it. As a leader, that node keeps the members
// from electing another; as a candidate, it deposes each of their leaders. Plain Raft allows both.
bool leaves_send_only_node(const FaultInterval& fault, const std::vector<Symbol>& members) {
  return fault.acks_pass && std::ranges::any_of(fault.cut, [&](const auto& link) {
           return std::ranges::count(members, link.first) > 0 &&
                  std::ranges::count(fault.cut, std::pair(link.second, link.first)) == 0;
         });
}

// The healthy nodes, and the healthy links between them.
class HealthyNetwork {
 public:
  explicit HealthyNetwork(const Topology& topology) : topology_(topology) {
    for (const NodeGroup& group : topology.groups()) live_ |= group.mask();
    for (int node = 0; node < std::popcount(live_); ++node)
      links_.push_back(live_ & ~(uint64_t{1} << node));
  }

  void suffer(const FaultInterval& fault, Nanos from, Nanos to) {
    if (fault.knows_members(from, to)) live_ &= topology_.mask_of(fault.members);
    for (const Symbol victim : fault.victims)
      if (!fault.of_links() && fault.healed_at_of(victim) >= from)
        live_ &= ~topology_.mask_of({victim});
    for (const auto* broken : {&fault.cut, &fault.delayed, &fault.faulty}) {
      for (const auto& [sender, receiver] : *broken) {
        const int a = topology_.index_of(sender), b = topology_.index_of(receiver);
        if (std::min(a, b) < 0 || std::max(a, b) >= std::ssize(links_)) continue;
        links_[a] &= ~(uint64_t{1} << b);
        links_[b] &= ~(uint64_t{1} << a);
      }
    }
  }

  void keep_side_of(int node) {
    const uint64_t bit = uint64_t{1} << node;
    live_ = (live_ & bit) != 0 ? live_ & (links_[node] | bit) : 0;
  }

  // A largest set of nodes that all reach each other and that `suffices`, as all its supersets
  // must.
  uint64_t largest_clique(const std::function<bool(uint64_t)>& suffices) const {
    uint64_t best = 0;
    // Each entry: the clique so far, and what may still join it.
    std::vector<std::pair<uint64_t, uint64_t>> stack{{0, live_}};
    while (!stack.empty()) {
      const auto [clique, rest] = stack.back();
      stack.pop_back();
      if (std::popcount(clique | rest) <= std::popcount(best) || !suffices(clique | rest)) continue;
      if (rest == 0) {
        best = clique;
        continue;
      }
      const int node = std::countr_zero(rest);
      const uint64_t bit = uint64_t{1} << node;
      // Leaving out a node that reaches all the rest gains nothing.
      if ((rest & links_[node]) != (rest & ~bit)) stack.emplace_back(clique, rest & ~bit);
      stack.emplace_back(clique | bit, rest & links_[node]);
    }
    return best;
  }

 private:
  const Topology& topology_;
  uint64_t live_ = 0;
  std::vector<uint64_t> links_;
};

// An unknown leader may be any node of its shard.
bool has_enough_leaders(const Topology& topology, const std::vector<Symbol>& leaders,
                        uint64_t nodes) {
  return std::ranges::all_of(topology.groups(), [&](const NodeGroup& group) {
    if (!group.needs_leaders) return true;
    size_t shards = 0, led = 0;
    for (int i = 0; i < topology.group_count(); ++i) {
      if (topology[i].kind != group.kind) continue;
      const bool is_known = !leaders.empty() && !leaders[i].empty();
      ++shards;
      led += ((is_known ? topology.mask_of({leaders[i]}) : topology[i].mask()) & ~nodes) == 0;
    }
    return is_majority(led, shards);
  });
}

bool is_majority_of(uint64_t nodes, uint64_t voters) {
  return is_majority(std::popcount(nodes & voters), std::popcount(voters));
}

}  // namespace

std::vector<VoterRange> voters_under(const std::vector<FaultInterval>& faults, Nanos from,
                                     Nanos to) {
  std::vector<VoterRange> voters;
  for (const FaultInterval& fault : faults)
    if (overlaps(fault, from, to)) std::ranges::copy(fault.voters, std::back_inserter(voters));
  return voters;
}

Quorums::Quorums(const Topology& topology, std::vector<VoterRange> voters)
    : topology_(topology), voters_(std::move(voters)) {
  for (int group = 0; group < topology.group_count(); ++group)
    if (std::ranges::count(voters_, group, &VoterRange::group) == 0)
      voters_.push_back({group, topology[group].mask(), topology[group].mask()});
}

Quorums::Quorums(const Topology& topology, const std::vector<FaultInterval>& faults, Nanos from,
                 Nanos to)
    : Quorums(topology, voters_under(faults, from, to)) {
  VoterRange members{.certain = UINT64_MAX, .possible = UINT64_MAX};
  for (const FaultInterval& fault : faults) {
    if (fault.knows_members(from, to)) {
      members.certain = members.possible = topology.mask_of(fault.members);
      break;
    }
    if (fault.effect == FaultEffect::kMembership && overlaps(fault, from, to))
      members.certain &= fault.completed ? ~topology.mask_of(fault.victims) : 0;
  }
  for (VoterRange& range : voters_) {
    range.certain &= members.certain;
    range.possible &= members.possible;
  }
}

bool Quorums::hold(uint64_t nodes, int group) const {
  const NodeGroup& own = topology_[group];
  if (!own.votes) return own.works_with(std::popcount(nodes & own.mask()));
  return std::ranges::all_of(voters_, [&](const VoterRange& range) {
    const uint64_t absent = range.possible & ~nodes;
    return range.group != group || (absent == 0 && range.possible != 0) ||
           is_majority_of(nodes, range.certain | absent);
  });
}

bool Quorums::lack(uint64_t nodes, int group) const {
  return std::ranges::all_of(voters_, [&](const VoterRange& range) {
    const uint64_t present = range.possible & nodes;
    return range.group != group || present == 0 ||
           (topology_[group].votes && !is_majority_of(nodes, range.certain | present));
  });
}

bool Quorums::suffice(uint64_t nodes) const {
  bool serves = false;
  for (int group = 0; group < topology_.group_count(); ++group) {
    if (!hold(nodes, group)) return false;
    serves |= topology_[group].clients && (nodes & topology_[group].mask()) != 0;
  }
  return serves;
}

std::vector<Symbol> connected_majority(const HistoryHeader& header,
                                       const std::vector<FaultInterval>& faults, Nanos from,
                                       Nanos to) {
  return healthy_quorum(header, Topology(header), faults, from, to);
}

std::vector<Symbol> healthy_quorum(const HistoryHeader& header, const Topology& topology,
                                   const std::vector<FaultInterval>& faults, Nanos from, Nanos to,
                                   const std::vector<Symbol>& leaders) {
  HealthyNetwork network(topology);
  for (const FaultInterval& fault : faults) {
    if (!overlaps(fault, from, to)) continue;
    if (!fault.completed) return {};
    network.suffer(fault, from, to);
  }
  for (const NodeGroup& group : topology.groups())
    if (!primary_of(header, topology, group).empty() && group.is_needed())
      network.keep_side_of(group.first);
  const Quorums quorums(topology, faults, from, to);
  const auto suffices = [&](uint64_t nodes) {
    // Masks end at 64 nodes, and those beyond count as failed.
    if (topology.nodes().size() > 64)
      return is_majority(std::popcount(nodes), topology.nodes().size());
    return quorums.suffice(nodes) && has_enough_leaders(topology, leaders, nodes);
  };
  const uint64_t side = network.largest_clique(suffices);
  if (!suffices(side)) return {};
  std::vector<Symbol> members;
  for (uint64_t rest = side; rest != 0; rest &= rest - 1)
    members.push_back(topology.nodes()[std::countr_zero(rest)]);
  const auto disturbs = [&](const FaultInterval& fault) {
    return overlaps(fault, from, to) && leaves_send_only_node(fault, members);
  };
  if (!claimed::tolerates_send_only(header.raw) && std::ranges::any_of(faults, disturbs))
    members.clear();
  return members;
}

std::vector<MajoritySpan> majority_spans(const HistoryHeader& header,
                                         const std::vector<FaultInterval>& faults, Nanos end) {
  std::set<Nanos> bounds{Nanos{0}, end};
  for (const FaultInterval& fault : faults) {
    if (fault.asked < end) bounds.insert(fault.asked);
    if (fault.healed_at < end) bounds.insert(fault.healed_at);
    for (const auto& [node, at] : fault.back) {
      if (at < end) bounds.insert(at);
    }
    for (const Nanos at : {fault.begin, fault.end}) {
      if (!fault.members.empty() && at < end) bounds.insert(at);
    }
  }
  std::vector<MajoritySpan> spans;
  for (auto at = bounds.begin(); std::next(at) != bounds.end(); ++at) {
    const Nanos begin = *at, until = *std::next(at);
    // The bounds themselves belong to the fault.
    auto members = connected_majority(header, faults, begin + Nanos{1}, until - Nanos{1});
    if (members.empty()) continue;
    if (!spans.empty() && spans.back().end == begin && spans.back().members == members) {
      spans.back().end = until;
    } else {
      spans.push_back({begin, until, std::move(members)});
    }
  }
  return spans;
}

}  // namespace assay
