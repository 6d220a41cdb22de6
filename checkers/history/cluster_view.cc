#include "checkers/history/cluster_view.h"

#include "checkers/history/claims.h"

namespace assay {
namespace {

// Under load every follower is a little behind, and samples are not simultaneous.
constexpr Nanos kUsualLag = seconds(1);

bool says_it_leads(const StatusSample& sample) { return sample.role == "leader"; }

}  // namespace

Symbol primary_of(const HistoryHeader& header) {
  const bool elects = header.nodes.size() > 1 && claimed::failover(header.raw);
  return elects || header.nodes.empty() ? Symbol() : Symbol(header.nodes.front());
}

ClusterView::ClusterView(const History& history) : primary_(primary_of(history.header())) {
  for (const Observation& line : history.observations()) {
    if (const auto sample = status_sample(line)) add(*sample);
    if (line.op.f == f::exit)
      add({.node = Symbol(line.op.value.text_or("node", "")),
           .role = "down",
           .time = line.op.time});
  }
}

void ClusterView::add(const StatusSample& sample) {
  Member& member = members_[sample.node.text()];
  if (!says_it_leads(member.last)) member.led_since = sample.time;
  if (sample.applied >= 0) track_lag(member, sample);
  member.last = sample;
  track_leader(sample.time);
}

void ClusterView::track_leader(Nanos now) {
  const Member* leader = nullptr;
  const auto rank = [](const Member& one) { return std::pair(one.last.term, one.led_since); };
  for (const auto& [name, member] : members_)
    if (says_it_leads(member.last) && (leader == nullptr || rank(member) > rank(*leader)))
      leader = &member;
  const Symbol node = leader != nullptr ? leader->last.node : Symbol();
  if (primary_.empty() && node != leader_at(now)) leaders_[now] = node;
}

void ClusterView::track_lag(Member& member, const StatusSample& sample) {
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
  for (const auto& [name, other] : members_) head = std::max(head, other.applied);
  heads_.emplace_back(now, head);
  while (heads_.size() > 1 && heads_[1].first <= now - kUsualLag) heads_.pop_front();
  // A node that lags has to come closer than the usual lag, or it would alternate.
  member.lags = member.applied < std::min(head, member.lags ? member.head : heads_.front().second);
  member.head = head;
}

Symbol ClusterView::leader_at(Nanos time) const {
  const auto next = leaders_.upper_bound(time);
  return next == leaders_.begin() ? primary_ : std::prev(next)->second;
}

bool ClusterView::has_lagging_node() const {
  return std::ranges::any_of(members_, [](const auto& member) {
    return member.second.lags && member.second.last.reachable();
  });
}

bool ClusterView::is_catching_up(Nanos now) const {
  return has_lagging_node() && now - progress_by(now) <= kUsualLag;
}

Nanos ClusterView::progress_by(Nanos time) const {
  Nanos latest;
  for (const CatchUp& one : catch_ups_)
    if (one.begin < time) latest = std::max(latest, std::min(one.end, time));
  return latest;
}

}  // namespace assay
