// A store in which every node writes, and the version with the highest stamp wins.
#include <algorithm>
#include <set>

#include "harness/testing/oracle/replication.h"

namespace assay::oracle {

void Replication::write_locally(int node, const Op& op, const Reply& reply) {
  const Conflicts& conflicts = design_.conflicts;
  const bool needs_peer = !conflicts.always_available || conflicts.flaw == ConflictBug::kNeedsPeer;
  if (needs_peer && !is_lookup(op) && !has_quorum(node)) return reply(refusal(op, "unavailable"));
  Member& member = nodes_[node];
  const auto found = member.versions.find(op.key);
  const Version old = found == member.versions.end() ? Version() : found->second;
  Op done = complete(op, OpType::kOk);
  if (op.f == f::read) {
    done.value = old.value;
    return reply(done);
  }
  if (is_lookup(op)) {
    Value::Array elements;
    int64_t sum = 0;
    for (const auto& [id, value] : member.adds[op.key])
      sum += elements.emplace_back(value).as_int();
    done.value = op.f == f::read_set ? Value::array(std::move(elements)) : Value(sum);
    return reply(done);
  }
  if (op.f == f::add || op.f == f::increment) {
    member.news.push_back({op.key, op.value, std::ssize(member.news), node, true});
    member.adds[op.key][{node, member.news.back().stamp}] = op.value;
    return reply(done);
  }
  if (op.f == f::cas && op.value.as_array()[0] != old.value) return reply(refusal(op, "mismatch"));
  const Value value = op.f == f::cas ? op.value.as_array()[1] : op.value;
  if (!value.is_null() && old.value.is_null() && found != member.versions.end()) {
    std::set<std::pair<int, int64_t>> tombstones;  // by author and stamp
    for (const Member& any : nodes_)
      for (const Version& version : any.news)
        if (version.key == op.key && version.value.is_null())
          tombstones.emplace(version.author, version.stamp);
    if ((conflicts.flaw == ConflictBug::kForeignTombstones && old.author != node) ||
        (conflicts.flaw == ConflictBug::kSecondDeleteSticks && tombstones.size() > 1))
      return reply(done);
  }
  const int64_t bonus = conflicts.deletes_win && value.is_null() ? 1'000'000 : 0;
  const int64_t clock = to_ms(loop_.now()) + conflicts.skew * node;
  member.news.push_back(
      member.versions[op.key] = {op.key, value, std::max(clock, old.stamp + 1) + bonus, node});
  reply(done);
}

void Replication::gossip(int node) {
  Member& member = nodes_[node];
  if (loop_.now() < member.next_gossip) return;
  member.next_gossip = loop_.now() + design_.conflicts.gossip;
  for (int peer = 0; peer < design_.replicas(); ++peer) {
    if (peer == node) continue;
    send(node, peer, [this, node, peer, end = member.news.size(), missed = !hears(node, peer)] {
      Member& sender = nodes_[node];
      for (size_t& next = sender.told[peer]; next < std::min(end, sender.news.size()); ++next)
        merge(peer, Version(sender.news[next]), missed || end - next > 10);
    });
  }
}

void Replication::merge(int node, const Version& version, bool was_missed) {
  using enum ConflictBug;
  const ConflictBug flaw = design_.conflicts.flaw;
  Member& member = nodes_[node];
  if (version.is_add) {
    if (flaw == kDropsAdds && was_missed) return;
    member.adds[version.key][{version.author, version.stamp}] = version.value;
    return;
  }
  const auto [mine, is_new] = member.versions.try_emplace(version.key, version);
  const auto order = std::pair(version.stamp, version.author) <=>
                     std::pair(mine->second.stamp, mine->second.author);
  const bool is_value_at_stake = !is_new && is_gt(order) && !mine->second.value.is_null();
  if (is_value_at_stake && ((flaw == kForgetsDeletions && was_missed && version.value.is_null()) ||
                            (flaw == kOldestWins && was_missed))) {
    member.news.push_back(
        mine->second = {version.key, mine->second.value, version.stamp + 1, node});
  } else if (is_new || is_gt(order) || (flaw == kArrivalOrder && version.author != node)) {
    mine->second = version;
    if (design_.conflicts.relays && flaw != kArrivalOrder) member.news.push_back(version);
  }
}

}  // namespace assay::oracle
