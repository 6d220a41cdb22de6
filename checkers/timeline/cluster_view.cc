#include "checkers/timeline/cluster_view.h"

#include "checkers/claims/claimed.h"

namespace assay {
namespace {

// Under load every follower is a little behind, and samples are not simultaneous.
constexpr Nanos kUsualLag = seconds(1);

bool says_it_leads(const StatusSample& sample) { return sample.role == "leader"; }

}  // namespace

Symbol primary_of(const HistoryHeader& header, const Topology& topology, const NodeGroup& group) {
  const bool elects = group.size > 1 && claimed::failover(header.raw);
  return elects || group.size == 0 || group.type != GroupType::kData
             ? Symbol()
             : topology.nodes()[group.first];
}

ClusterView::ClusterView(Topology topology)
    : topology_(std::move(topology)), groups_(topology_.groups().size()) {}

ClusterView::ClusterView(const History& history) : ClusterView(Topology(history.header())) {
  for (int i = 0; i < topology_.group_count(); ++i)
    groups_[i].primary = primary_of(history.header(), topology_, topology_[i]);
  for (const Observation& line : history.observations()) {
    if (const auto sample = status_sample(line)) add(*sample);
    if (line.op.f == f::exit)
      add({.node = Symbol(line.op.value.text_or("node", "")),
           .role = "down",
           .time = line.op.time});
  }
}

void ClusterView::add(const StatusSample& sample) {
  const int group = topology_.group_of(sample.node);
  Member& member = groups_[group].members[sample.node.text()];
  if (!says_it_leads(member.last)) member.led_since = sample.time;
  if (sample.applied >= 0) track_lag(groups_[group], member, sample);
  member.last = sample;
  member.by_role = suffrage_of(sample).value_or(member.by_role);
  track_leader(group, sample.time);
  const bool leads = sample.node == leader_at(sample.time, group);
  if (sample.voters.empty() || (!leads && groups_[group].leader_listed)) return;
  groups_[group].voters = sample.voters;
  groups_[group].leader_listed = leads;
  groups_[group].had_non_voters |= std::ssize(sample.voters) < topology_[group].size;
}

Suffrage ClusterView::suffrage(Symbol node) const {
  const Group& group = groups_[topology_.group_of(node)];
  const auto member = group.members.find(node.text());
  const Suffrage by_role =
      member == group.members.end() ? Suffrage::kVoter : member->second.by_role;
  if (group.voters.empty()) return by_role;
  if (std::ranges::count(group.voters, node) > 0) return Suffrage::kVoter;
  return by_role == Suffrage::kLearner ? by_role : Suffrage::kSpare;
}

std::vector<VoterRange> ClusterView::voters() const {
  std::vector<Symbol> voting = topology_.nodes();
  std::erase_if(voting, [this](Symbol node) { return !votes(node); });
  std::vector<VoterRange> ranges;
  for (int group = 0; group < topology_.group_count(); ++group) {
    const uint64_t voters = topology_.mask_of(voting) & topology_[group].mask();
    if (voters != topology_[group].mask() || groups_[group].had_non_voters)
      ranges.push_back({group, voters, voters});
  }
  return ranges;
}

void ClusterView::track_leader(int group, Nanos now) {
  const Member* leader = nullptr;
  const auto rank = [](const Member& one) { return std::pair(one.last.term, one.led_since); };
  for (const auto& [name, member] : groups_[group].members)
    if (says_it_leads(member.last) && (leader == nullptr || rank(member) > rank(*leader)))
      leader = &member;
  const Symbol node = leader != nullptr ? leader->last.node : Symbol();
  if (groups_[group].primary.empty() && node != leader_at(now, group))
    groups_[group].leaders[now] = node;
}

void ClusterView::track_lag(Group& group, Member& member, const StatusSample& sample) {
  const Nanos now = sample.time;
  if (member.lags && sample.applied > member.applied) {
    const auto last =
        std::ranges::find(catch_ups_.rbegin(), catch_ups_.rend(), sample.node, &CatchUp::node);
    if (last != catch_ups_.rend() && now - last->end <= kUsualLag) {
      last->end = now;
    } else {
      catch_ups_.push_back({sample.node, std::max(member.last.time, now - kUsualLag), now});
    }
  }
  member.applied = sample.applied;
  int64_t head = 0;
  for (const auto& [name, other] : group.members) head = std::max(head, other.applied);
  group.heads.emplace_back(now, head);
  while (group.heads.size() > 1 && group.heads[1].first <= now - kUsualLag) group.heads.pop_front();
  // A node that lags has to come closer than the usual lag, or it would alternate.
  member.lags =
      member.applied < std::min(head, member.lags ? member.head : group.heads.front().second);
  member.head = head;
}

Symbol ClusterView::leader_at(Nanos time, int group) const {
  const auto& leaders = groups_[group].leaders;
  const auto next = leaders.upper_bound(time);
  return next == leaders.begin() ? groups_[group].primary : std::prev(next)->second;
}

std::vector<Symbol> ClusterView::leaders_at(Nanos time) const {
  std::vector<Symbol> leaders(groups_.size());
  for (int group = 0; group < topology_.group_count(); ++group)
    leaders[group] = leader_at(time, group);
  return leaders;
}

std::vector<Nanos> ClusterView::leader_changes() const {
  std::vector<Nanos> times;
  for (const Group& group : groups_)
    for (const auto& [time, leader] : group.leaders) times.push_back(time);
  return times;
}

bool ClusterView::has_lagging_node() const {
  for (const Group& group : groups_)
    for (const auto& [name, member] : group.members)
      if (member.lags && member.last.reachable() && replicates(member.last.node)) return true;
  return false;
}

bool ClusterView::is_catching_up(Nanos now) const {
  // Also a node that is taken for a spare, since its progress prolongs the waits too.
  const auto lags = [this](Symbol node) {
    const Member& member = groups_[topology_.group_of(node)].members.at(node.text());
    return member.lags && member.last.reachable();
  };
  return std::ranges::any_of(catch_ups_, [&](const CatchUp& one) {
    return now - one.end <= kUsualLag && (has_lagging_node() || lags(one.node));
  });
}

Nanos ClusterView::progress_by(Nanos time) const {
  Nanos latest;
  for (const CatchUp& one : catch_ups_)
    if (one.begin < time) latest = std::max(latest, std::min(one.end, time));
  return latest;
}

}  // namespace assay
