// The part of Replication that decides who is a member, and who votes.
#include "harness/testing/oracle/replication.h"

namespace assay::oracle {

bool Replication::has_log(int node) const {
  return votes(node) || (is_member(node) && !design_.non_voters.are_spares);
}

void Replication::set_vote(int node, bool vote) {
  (vote ? members_.non_voters : members_.voters).erase(first_ + node);
  (vote ? members_.voters : members_.non_voters).insert(first_ + node);
}

bool Replication::takes_change(int contact) {
  return is_linked(contact, leader_) && has_quorum(leader_) && rng_.chance(3, 4);
}

void Replication::remove_member(int contact, int node) {
  if (!takes_change(contact)) return;
  members_.voters.erase(first_ + node);
  members_.non_voters.erase(first_ + node);
  // The leader's last act may be to announce its own removal.
  for (int peer = 0; peer < design_.replicas(); ++peer)
    if (hears(peer, leader_)) nodes_[peer].known = members_;
}

void Replication::add_member(int contact, int node) {
  if (design_.never_joins) return;
  if (!takes_change(contact) || is_member(node) || (design_.joins_hang && term_ > first_join_term_))
    return;
  first_join_term_ = std::min(first_join_term_, term_);

  set_vote(node, node < kVoters && !design_.non_voters.are_promoted);
}

void Replication::rejoin(int node) {
  if (!design_.rejoins || !rng_.chance(1, 20)) return;
  send(node, leader_, [this, node, leader = leader_] { add_member(leader, node); });
}

// One step at a time: a promotion, and later a demotion.
void Replication::rebalance_votes() {
  if (!has_quorum(leader_) || !rng_.chance(1, 4)) return;
  std::vector<int> silent, followers, ready;
  for (int node = 0; node < design_.replicas(); ++node) {
    if (node == leader_ || !is_member(node)) continue;
    if (votes(node)) {
      (is_linked(node, leader_) ? followers : silent).push_back(node);
    } else if (is_linked(node, leader_) && (!has_log(node) || !nodes_[node].catching_up)) {
      ready.push_back(node);
    }
  }
  const auto any_of = [this](const std::vector<int>& nodes) {
    return nodes[rng_.below(nodes.size())];
  };
  if (members_.voters.size() > kVoters)
    return set_vote(any_of(silent.empty() ? followers : silent), false);
  if (ready.empty() || !rng_.chance(1, followers.size() + 1 < kVoters ? 3 : 100)) return;
  const int node = any_of(ready);
  apply(node, lag(node));
  set_vote(node, true);
}

}  // namespace assay::oracle
