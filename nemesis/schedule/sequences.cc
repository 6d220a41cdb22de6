#include "nemesis/schedule/sequences.h"

#include <algorithm>

namespace assay {
namespace {

NodeSet plus(NodeSet nodes, const NodeSet& more) {
  nodes.insert(nodes.end(), more.begin(), more.end());
  return nodes;
}

// `node` and random others, so many that every remaining node is needed for a majority.
NodeSet minority_with(Steps& s, int node, const NodeSet& spared = {}) {
  return plus({node}, s.pick(s.minority() - 1, plus({node}, spared)));
}

// Leaves a leader with writes that it has accepted and cannot commit. A muted one also collects
// the writes that its followers forward, and commits some without being able to tell them.
void strand(Steps& s, const NodeSet& group) {
  s.load(LoadLevel::kBurst);
  s.rng().chance(1, 2) ? s.mute(group) : s.isolate(group);
  s.hold(s.tick() / 6);
  s.load(LoadLevel::kNormal);
}

// The new leader's log is to be sometimes shorter than the stranded one, and sometimes longer.
void let_successor_commit(Steps& s) {
  const bool few = s.rng().chance(2, 3);
  if (few) s.load(LoadLevel::kTrickle);
  s.await_writes(few ? 1 : 20);
}

void leader_isolated(Steps& s) {
  const int leader = s.leader();
  strand(s, {leader});
  let_successor_commit(s);
  s.aim_reads({leader});
  s.heal();
  s.await_serving({leader});
}

void leader_in_minority(Steps& s) {
  const int leader = s.leader();
  const int size = s.voters() / 2;
  const NodeSet group = plus({leader}, s.pick(size - 1, {leader}));
  s.isolate(group);
  s.aim_reads(group);
  size > s.minority() ? s.hold(s.tick() * 3) : s.await_writes(20);
}

void old_leader_returns(Steps& s) {
  const int first = s.leader();
  strand(s, {first});
  let_successor_commit(s);
  s.await_leader(s.all_but({first}));
  s.then([first](Steps& next) {
    next.isolate(minority_with(next, next.leader(), {first}));
    next.aim_reads({first});
    next.await_writes(1);
    next.load(LoadLevel::kNormal);
    next.await_writes(10);
  });
}

void depose_new_leaders(Steps& s, int deposed, int times) {
  s.await_leader(s.all_but({deposed}));
  if (times == 0) return s.await_writes(5);
  s.then([times](Steps& next) {
    const int leader = next.leader();
    next.isolate({leader});
    depose_new_leaders(next, leader, times - 1);
  });
}

void new_leader_fails(Steps& s) {
  const int first = s.leader();
  s.slow_network(s.tick() / 12);  // so that each falls before it has committed
  strand(s, {first});
  depose_new_leaders(s, first, static_cast<int>(s.rng().between(1, 3)));
}

// The link from the predecessor stays cut: when a node's last firewall rule goes, the kernel drops
// the delayed packets that it holds, and with them the replies that the successor is to hear.
void mute_successor(Steps& s, int successor, int predecessor) {
  std::vector<Cut> links{{predecessor, successor}};
  for (const int other : s.all_but({successor})) links.push_back({successor, other});
  s.cut(links);
}

// After await_candidate(), which also ends if the candidate has already won.
int successor_of(const Steps& s, int leader) {
  return s.candidate() >= 0 && s.candidate() != leader ? s.candidate() : s.leader();
}

// One leader is never heard, and the next replicates only part of its log, so that logs differ in
// length and in term (figure 8 of the Raft paper).
void short_terms(Steps& s) {
  const int first = s.leader();
  const Nanos delay = s.tick() / 10;
  const Nanos round_trip = delay * 3;  // on average
  // After a lull the followers' logs are equal, and all clients are free to write to the leader.
  s.load(LoadLevel::kTrickle);
  s.slow_network(delay);
  s.isolate({first});
  s.load(LoadLevel::kBurst);
  s.hold(s.tick() / 4);
  s.load(LoadLevel::kTrickle);
  // A new leader's first messages leave before it can be observed, so it is muted as a candidate.
  s.await_candidate(s.all_but({first}));
  s.then([first, round_trip](Steps& next) {
    const int second = successor_of(next, first);
    mute_successor(next, second, first);
    next.await_leader({second});  // until then the first may still report that it leads
    next.await_leader(next.all_but({second}));
    next.then([second, round_trip](Steps& last) {
      last.hold(round_trip * 3 / 4);
      last.hold_up_to(round_trip * 5 / 4);
      mute_successor(last, last.leader(), second);
      last.await_writes(1);
    });
  });
}

// A pause about as long as the election timeout, as from garbage collection. Only the followers'
// links are slow, so the leader's heartbeats overtake the candidate's requests for votes.
void leader_resumes_in_election(Steps& s) {
  const int leader = s.leader();
  std::vector<SlowLink> slow;
  for (const int from : s.all_but({leader}))
    for (const int to : s.all_but({leader, from}))
      slow.push_back({from, to, {.delay = s.tick() / 4}});
  s.delay(slow);
  s.strike("pause", {leader});
  s.await_candidate(s.all_but({leader}));
  s.stop("pause");
  s.hold(s.tick());
}

// Reaches by chance the orders of lost messages that no other sequence describes.
void flapping_links(Steps& s) {
  s.slow_network(s.tick() / s.rng().between(8, 40));
  std::vector<Cut> links;
  for (const int from : s.all_but({}))
    for (const int to : s.all_but({from})) links.push_back({from, to});
  for (int changes = 0; changes < 6; ++changes) {
    s.rng().shuffle(links);
    s.cut({links.begin(), links.begin() + s.rng().between(1, std::ssize(links) * 2 / 3)});
    s.hold_up_to(s.tick() * 2);
  }
}

void new_leader_read(Steps& s) {
  const int leader = s.leader();
  s.slow_network(s.tick() / 40);
  s.load(LoadLevel::kBurst);
  s.await_writes(5);
  s.mute({leader});
  s.load(LoadLevel::kTrickle);
  s.aim_reads(s.all_but({leader}));
  s.await_leader(s.all_but({leader}));
  s.await_writes(1);
}

void contested_election(Steps& s) {
  const int leader = s.leader();
  s.slow_network(s.tick() / 5);  // candidates stand before they hear of each other
  s.isolate({leader});
  s.hold(s.tick() * 3 / 2);
  s.heal();
  if (s.means().can_crash()) {
    s.hold_up_to(s.tick());
    s.stop(s.crash(s.pick(s.minority(), {})));
  }
  s.await_writes(1);
}

// The voter is all that two elections in a row have in common, so it has to remember the first.
// On a slow network its syncs hang either before it votes, or before the winner's first entry.
void voter_crashes(Steps& s) {
  const NodeSet first = minority_with(s, s.leader());
  s.slow_network(s.tick() / 8);
  s.load(LoadLevel::kTrickle);
  s.isolate(first);
  s.await_candidate(s.all_but(first));
  if (s.rng().chance(1, 2)) s.hold(s.tick() / 4);
  s.then([first](Steps& next) {
    const int candidate = successor_of(next, first.front());
    const NodeSet voter = next.pick(1, plus(first, {candidate}));
    const std::string kind = next.crash(voter);
    next.isolate(minority_with(next, candidate, plus(first, voter)));
    next.stop(kind);
    next.load(LoadLevel::kNormal);
    next.await_writes(5);
  });
}

void paused_leader_resumes(Steps& s) {
  const int leader = s.leader();
  s.aim_reads({leader});
  s.await_serving({leader});
  s.aim_reads({});
  s.strike("pause", {leader});
  // Cut off, it wakes up to its clients before any peer can tell it that it was deposed.
  if (s.means().can("partition") && s.rng().chance(3, 4)) s.isolate({leader});
  s.await_writes(10);
  s.aim_reads({leader});
  s.hold(s.tick() / 15);
  s.stop("pause");
  s.hold(s.tick() / 2);
}

void fall_behind(Steps& s) {
  s.load(LoadLevel::kBurst);
  s.await_writes(kFarBehind);
  if (s.rng().chance(1, 3)) s.hold_up_to(s.tick() * 6);  // for stores that keep more
  s.load(LoadLevel::kNormal);
}

// Commits some writes on a bare majority that includes `member`. Returns the nodes without them.
NodeSet commit_on_bare_majority(Steps& s, int member) {
  NodeSet stale = s.pick(s.minority(), {s.leader(), member});
  s.isolate(stale);
  s.await_writes(10);
  return stale;
}

void lagging_follower_leads(Steps& s) {
  const int follower = s.pick(1, {s.leader()}).front();
  s.isolate({follower});
  fall_behind(s);
  s.aim_reads({follower});
  s.heal();
  s.await_serving({follower});
  s.aim_reads({});
  s.await_leader(s.all_but({}));
  s.then([follower](Steps& next) {
    // In a majority of the follower and stale nodes, only the follower can be elected.
    if (next.leader() != follower) {
      const NodeSet stale = commit_on_bare_majority(next, follower);
      next.isolate(minority_with(next, next.leader(), plus(stale, {follower})));
    }
    next.await_writes(10);
    next.await_leader({follower});
  });
}

void miss_some_writes(Steps& s) {
  s.rng().chance(1, 4) ? fall_behind(s) : s.await_writes(s.rng().chance(1, 2) ? 2 : 30);
}

// One of the nodes that are `away` returns, and becomes the only member of the next majority that
// has the latest writes. It must lead, and the others learn from it what it has just learned.
void hand_over(Steps& s, NodeSet away, int turns) {
  s.rng().shuffle(away);
  const int heir = away.back();
  away.pop_back();
  const NodeSet stale = plus(away, s.pick(1, plus(away, {heir, s.leader()})));
  const NodeSet kept = plus(stale, {heir});
  s.isolate(stale);
  if (s.means().can_crash() && s.rng().chance(1, 3)) {
    s.hold_up_to(s.tick() / 2);
    s.stop(s.crash({heir}));
  }
  s.await_serving({heir});
  miss_some_writes(s);
  s.await_leader(s.all_but(stale));
  s.then([heir, kept, turns](Steps& next) {
    const NodeSet gone = next.leader() == heir || next.leader() < 0
                             ? next.pick(next.minority(), kept)
                             : minority_with(next, next.leader(), kept);
    next.isolate(gone);
    next.aim_reads(kept);
    miss_some_writes(next);
    next.aim_reads({});
    next.await_leader(next.all_but(gone));
    if (turns > 1) next.then([gone, turns](Steps& last) { hand_over(last, gone, turns - 1); });
  });
}

void changing_quorums(Steps& s) {
  const NodeSet away = s.pick(s.minority(), s.rng().chance(1, 2) ? NodeSet{s.leader()} : NodeSet());
  s.isolate(away);
  miss_some_writes(s);
  s.await_leader(s.all_but(away));
  s.then(
      [away](Steps& next) { hand_over(next, away, static_cast<int>(next.rng().between(1, 3))); });
}

// Stores take seconds to give a node up, and only then change their ways.
void long_absence(Steps& s) {
  constexpr Nanos kAbsence = seconds(15);
  const NodeSet away = s.pick(1, {s.leader()});
  if (!s.means().always_available && s.means().can_crash() && s.rng().chance(1, 2)) {
    s.crash(away);
  } else {
    s.isolate(away);
  }
  s.hold(kAbsence);
  s.await_writes(10);
  if (!s.means().always_available) return;
  s.load(LoadLevel::kBurst);  // so that the node is asked for rare operations too
  s.add(step::Await{step::Condition::kExercised});
}

// After a crash, `member` is the only node of the new majority that had the latest writes.
void crash_and_rely_on(Steps& s, int member, const NodeSet& stale) {
  s.load(LoadLevel::kBurst);
  s.await_writes(5);
  const std::string kind = s.crash({member});
  s.load(LoadLevel::kNormal);
  const NodeSet kept = plus(stale, {member});
  s.isolate(member == s.leader() ? s.pick(s.minority(), kept) : minority_with(s, s.leader(), kept));
  s.aim_reads(kept);
  s.stop(kind);
  s.await_writes(10);
}

void quorum_member_crashes(Steps& s) {
  const int member = s.rng().chance(1, 2) ? s.leader() : s.pick(1, {s.leader()}).front();
  crash_and_rely_on(s, member, commit_on_bare_majority(s, member));
}

// The damaged node is the only one of the new majority that had the latest writes. If it refuses
// to start, that majority forms once its files are restored.
void damaged_node_leads(Steps& s) {
  const int member = s.pick(1, {s.leader()}).front();
  const NodeSet kept = plus(commit_on_bare_majority(s, member), {member});
  s.strike("corruption", {member});
  s.isolate(minority_with(s, s.leader(), kept));
  s.aim_reads(kept);
  s.hold(s.tick() * 3);
  s.stop("corruption");
  s.await_writes(10);
}

// The heal of a disk error restarts a node that outlived it, and recovery can write the lost pages
// again from the cache. An ignored error shows only if the power fails before that.
void cut_power_of_survivors(Steps& s, const NodeSet& victims) {
  if (s.running(victims).empty()) return;
  s.hold(s.tick());
  s.then([victims](Steps& later) {
    const NodeSet survivors = later.running(victims);
    if (survivors.empty()) return;
    later.strike("power-loss", survivors);
    later.stop("power-loss");
  });
}

// No later append writes those again.
void fail_sync_of_whole_pages(Steps& s, const NodeSet& victims) {
  const bool slows = s.means().can("disk-delay");
  if (slows) s.strike("disk-delay", victims);
  s.load(LoadLevel::kBurst);
  s.await_writes(5);
  s.strike("disk-error", victims);
  if (slows) s.stop("disk-delay");
  s.load(LoadLevel::kNormal);
  s.await_writes(3);
}

void crash_after_disk_error(Steps& s) {
  const NodeSet victims = s.pick(s.minority(), {});
  fail_sync_of_whole_pages(s, victims);
  // Not always: a survivor that recovers from the cache is a test too.
  if (s.means().can("power-loss") && s.rng().chance(2, 3))
    s.then([victims](Steps& later) { cut_power_of_survivors(later, victims); });
  s.stop("disk-error");
  s.await_serving(victims);
  s.stop(s.crash(victims));
  s.aim_reads(victims);
  s.await_serving(victims);
}

// An ignored error loses writes only if its node is their last holder among those who elect next.
void lose_bare_quorum(Steps& s, int victim) {
  const int leader = s.leader();
  if (s.running({victim}).empty() || leader < 0 || leader == victim) return;
  const NodeSet lagging = s.pick(s.minority(), {leader, victim});
  s.isolate(lagging);
  s.hold(s.tick() / 2);  // no write is owed, because the victim may refuse them
  s.strike("power-loss", {victim});
  s.isolate(s.all_but(plus(lagging, {victim})));
  s.add(step::Stop{"power-loss", false});
  s.stop("disk-error");
  s.aim_reads(plus(lagging, {victim}));
  s.add(step::Await{.condition = step::Condition::kWrites, .optional = true});
}

// A failed sync of short values leaves a hole only if it has the last write to a page.
void fail_further_syncs(Steps& s, const NodeSet& victim, int count) {
  if (count == 0 || s.running(victim).empty()) return;
  s.strike("disk-error", victim);
  s.add(step::Then{[=](Steps& next) { fail_further_syncs(next, victim, count - 1); }, true});
}

void failed_sync_in_quorum(Steps& s) {
  constexpr int kFurtherSyncs = 40;
  const NodeSet victim = s.pick(1, {s.leader()});
  fail_sync_of_whole_pages(s, victim);
  s.hold(s.tick() / 4);  // a store that takes the error seriously has stopped by then
  s.load(LoadLevel::kBurst);
  s.then([victim](Steps& later) { fail_further_syncs(later, victim, kFurtherSyncs); });
  s.load(LoadLevel::kNormal);
  s.then([victim](Steps& later) { lose_bare_quorum(later, victim.front()); });
}

void restarted_node_read(Steps& s) {
  const NodeSet victim = s.pick(1, {});
  const std::string kind = s.crash(victim);
  s.rng().chance(1, 2) ? fall_behind(s) : s.await_writes(20);
  s.aim_reads(victim);
  s.stop(kind);
  s.await_serving(victim);
}

void crash_during_catch_up(Steps& s) {
  const NodeSet victims = s.pick(s.minority(), {s.leader()});
  const std::string kind = s.crash(victims);
  fall_behind(s);
  s.stop(kind);
  for (int i = 0; i < 3; ++i) {
    s.hold_up_to(s.tick() / 2);
    s.stop(s.crash(victims));
  }
  s.aim_reads(victims);
  s.await_serving(victims);
}

void cluster_restart(Steps& s) {
  const NodeSet everyone = s.all_but({});
  // The second crash tests what the recovery from the first has written.
  for (int64_t times = s.rng().between(1, 2); times > 0; --times) {
    s.load(LoadLevel::kBurst);
    s.await_writes(static_cast<int>(s.rng().between(3, 30)));
    const std::string kind = s.crash(everyone);
    s.load(LoadLevel::kNormal);
    s.stop(kind);
    s.aim_reads(everyone);
    s.await_writes(1);
    s.aim_reads({});
  }
}

// A follower repeats a read request whose answer is slow. The repetition and the follower's old
// acknowledgements then reach the leader long after it was deposed, behind a new read.
void late_acknowledgements(Steps& s) {
  constexpr Nanos kOutlastsRetry = milliseconds(650);  // stores commonly retry after 500 ms
  const int leader = s.leader();
  const NodeSet slow = s.pick(s.voters() / 2, {leader});  // with the leader, a majority
  const Nanos late = kOutlastsRetry + s.tick() * 4;       // outlasts an election
  std::vector<SlowLink> delayed;
  for (const int follower : slow) delayed.push_back({leader, follower, {.delay = kOutlastsRetry}});
  s.aim_reads(slow);
  s.delay(delayed);
  s.spare({leader});  // a read that it received before the pause would block the new one
  s.hold(kOutlastsRetry * 2);
  s.hold_up_to(kOutlastsRetry);
  s.strike("pause", {leader});
  std::vector<Cut> others;
  for (const int other : s.all_but(plus(slow, {leader})))
    others.insert(others.end(), {{leader, other}, {other, leader}});
  s.cut(others);  // first: a change of firewall rules would drop the delayed packets
  for (const int follower : slow) delayed.push_back({follower, leader, {.delay = late}});
  s.delay(delayed);
  s.hold(late - s.tick() / 8);
  s.stop("pause");
  s.aim_reads({leader});
  s.hold(s.tick() / 8 + kOutlastsRetry * 3 / 2);
}

void follower_needs_snapshot(Steps& s) {
  const NodeSet follower = s.pick(1, {s.leader()});
  s.isolate(follower);
  s.load(LoadLevel::kBurst);
  for (int missed = 0; missed < kBeyondAnyLog; missed += kFarBehind) s.await_writes(kFarBehind);
  s.load(LoadLevel::kNormal);
  s.heal();
  s.await_serving(follower);
}

// No later write may hide what an unfinished compaction leaves behind.
void crash_during_compaction(Steps& s) {
  const NodeSet everyone = s.all_but({});
  for (int crashes = 0; crashes < 4; ++crashes) {
    s.add(step::Await{step::Condition::kCompacted});
    s.spare(everyone);
    s.hold_up_to(milliseconds(200));
    s.stop(s.crash(everyone));
    s.spare({});
  }
}

void partition_during_reconfiguration(Steps& s) {
  s.change_members(s.rng().chance(2, 3) ? "remove" : "replace");
  s.await_writes(10);
  for (const bool rejoining : {false, true}) {
    if (rejoining) s.add(step::Stop{"membership", false});
    s.hold_up_to(s.tick());
    s.isolate(s.pick(s.voters() / 2, {}));
    s.hold(s.tick() * 3);
    s.heal();
  }
}

// With five nodes, the last majority need have no node in common with the first.
void spares_take_over(Steps& s) {
  s.change_members("shrink");
  for (const char* removal : {"remove-leader", "remove"}) {
    s.await_writes(10);
    s.change_members("add");
    s.change_members(removal);
  }
  s.await_writes(10);
  s.then([](Steps& next) {
    if (next.leader() < 0) return;
    next.isolate({next.leader()});
    next.add(step::Await{step::Condition::kExercised});
  });
}

// A leader that applied these removals without a quorum would make its side a majority. One node of
// the other side stays, to tell afterwards whether they were committed.
void removals_on_isolated_leader(Steps& s) {
  const int leader = s.leader();
  const NodeSet side = plus({leader}, s.pick(s.voters() / 2 - 1, {leader}));
  s.isolate(side);
  s.propose_removal(s.pick(std::min(2, s.minority()), side), leader);
  s.hold(s.tick() * 5);
}

void failover_during_custom_fault(Steps& s) {
  const int leader = s.leader();
  s.start_custom(s.means().custom[s.rng().below(s.means().custom.size())]);
  s.hold_up_to(s.tick() / 2);
  s.isolate({leader});
  s.hold(s.tick() * 4);
  s.heal();
}

// The leader resends entries whose acknowledgements still wait for the followers' disks.
void outage_during_sync(Steps& s) {
  const int leader = s.leader();
  s.strike("disk-delay", s.all_but({leader}));
  for (int times = 0; times < 3; ++times) {
    s.mute({leader});
    s.hold(s.tick() * 2 / 5);  // too short for an election
    s.heal();
    s.hold(s.tick());
  }
}

// Late acknowledgements make the leader send a snapshot twice. The follower is cut off as soon as
// it serves again, so that it is alone with the second copy.
void catch_up_on_slow_disk(Steps& s) {
  const NodeSet follower = s.pick(1, {s.leader()});
  s.strike("disk-delay", follower);
  std::vector<SlowLink> late;
  for (const int other : s.all_but(follower))
    late.push_back({follower.front(), other, {.delay = s.tick() * 4 / 5}});
  s.delay(late);
  s.isolate(follower);
  for (int times = 0; times < 6; ++times) {
    s.load(LoadLevel::kBurst);
    s.await_writes(kFarBehind);
    s.load(LoadLevel::kNormal);
    s.heal();
    s.aim_reads(follower);
    s.await_serving(follower);
    s.isolate(follower);
  }
  s.hold(s.tick() * 3);
}

// A leader without followers refuses or holds changes. If it keeps the lead, it gets their retries,
// and has to apply them. The load rests at first, or every worker would be waiting before it
// notices.
void unanswered_proposals(Steps& s) {
  s.spare(s.all_but({}));
  s.strike("pause", s.all_but({s.leader()}));
  s.hold(s.tick() * 3 / 4);
  s.hold_up_to(s.tick() / 2);
  s.spare({});
  s.hold(s.tick() / 6);
  s.stop("pause");
  s.await_writes(20);
}

// A deaf leader replicates changes that it cannot acknowledge, and a deaf follower never hears the
// result of those that it forwards. Their clients then retry on nodes that have to remember them.
void unanswered_commits(Steps& s) {
  const NodeSet victim = s.leader() >= 0 ? NodeSet{s.leader()} : s.pick(1, {});
  s.load(LoadLevel::kBurst);
  s.await_writes(5);
  const NodeSet deaf = s.rng().chance(2, 3) ? victim : s.pick(1, victim);
  s.cut(links_between(s.all_but(deaf), deaf));
  s.hold(s.tick() / 6);
  s.load(LoadLevel::kNormal);
  if (s.means().has_leader && s.leader() >= 0 && s.rng().chance(1, 2)) {
    s.isolate(victim);
  } else {
    const std::string kind = s.crash(s.rng().chance(1, 2) ? victim : s.all_but({}));
    s.heal();
    s.stop(kind);
  }
  s.await_writes(20);
}

// Each cut replaces the one before, so a conflict also reaches nodes by way of a third.
void both_sides_write(Steps& s) {
  for (const int node : s.pick(3, {})) {
    const NodeSet side =
        plus({node}, s.pick(static_cast<int>(s.rng().below(std::max(1, s.voters() / 2))), {node}));
    s.isolate(side);
    s.load(LoadLevel::kBurst);
    if (s.means().always_available) {
      s.add(step::Await{step::Condition::kWrites, {node}, 20});
      s.add(step::Await{step::Condition::kExercised});  // the burst brings it rare operations too
    }
    s.load(LoadLevel::kNormal);
    if (!s.means().always_available) s.hold(s.tick() * 3);
  }
}

// Those that restart meanwhile must still know what they have deleted, and who has missed it.
void away_during_deletions(Steps& s) {
  const NodeSet away = s.pick(1, {});
  s.load(LoadLevel::kBurst);
  s.await_writes(kFarBehind);
  const bool crashes = s.means().can_crash() && s.rng().chance(1, 2);
  const std::string kind = crashes ? s.crash(away) : "partition";
  if (!crashes) s.isolate(away);
  fall_behind(s);
  if (!crashes && s.means().can_crash() && s.rng().chance(1, 2)) s.stop(s.crash(s.all_but(away)));
  s.stop(kind);
  s.await_serving(away);
}

void load_burst(Steps& s) {
  s.aim_reads(s.all_but({}));
  fall_behind(s);
}

struct Need {
  bool met;
  const char* text;
};

Need look_up(SequenceNeeds need, const SequenceMeans& means) {
  switch (need) {
    case SequenceNeeds::kLeader:
      return {means.has_leader && means.nodes >= 3, "a leader"};
    case SequenceNeeds::kPartition:
      return {means.can("partition"), "partition"};
    case SequenceNeeds::kCrash:
      return {means.can_crash(), "kill or power-loss"};
    case SequenceNeeds::kPause:
      return {means.can("pause"), "pause"};
    case SequenceNeeds::kDelay:
      return {means.can("delay"), "delay"};
    case SequenceNeeds::kDiskError:
      return {means.can("disk-error"), "disk-error"};
    case SequenceNeeds::kDiskDelay:
      return {means.can("disk-delay"), "disk-delay"};
    case SequenceNeeds::kCorruption:
      return {means.can("corruption"), "corruption"};
    case SequenceNeeds::kMembership:
      return {means.can("membership") && means.members_change, "membership"};
    case SequenceNeeds::kCustomFault:
      return {!means.custom.empty(), "a custom fault"};
    case SequenceNeeds::kCompaction:
      return {means.compacts, "a workload that compacts"};
    case SequenceNeeds::kPowerLoss:
      return {means.can("power-loss"), "power-loss"};
    case SequenceNeeds::kSafeRetries:
      return {means.safe_retries, "the claim safe_retries"};
    case SequenceNeeds::kConflicts:
      return {means.converges && means.nodes >= 3, "the claim converges and three nodes"};
    case SequenceNeeds::kSpareNode:
      return {(means.has_leader && means.nodes >= 3) || (means.always_available && means.nodes > 1),
              "a leader or the claim always_available"};
    case SequenceNeeds::kProbes:
      break;
  }
  return {means.has_probes, "a workload with reads"};
}

}  // namespace

bool FaultSequence::possible(const SequenceMeans& means) const {
  return std::ranges::all_of(needs, [&](SequenceNeeds need) { return look_up(need, means).met; });
}

bool FaultSequence::tests_retries() const {
  return std::ranges::count(needs, SequenceNeeds::kSafeRetries) > 0;
}

bool FaultSequence::makes_conflicts() const {
  return std::ranges::count(needs, SequenceNeeds::kConflicts) > 0;
}

std::string FaultSequence::needs_text() const {
  std::string text;
  for (const SequenceNeeds need : needs)
    text.append(text.empty() ? "" : ", ").append(look_up(need, {}).text);
  return text;
}

const std::vector<FaultSequence>& all_sequences() {
  using enum SequenceNeeds;
  static const std::vector<FaultSequence> sequences = {
      {"leader-isolated",
       "the leader is cut off under load, another commits, the first rejoins",
       {kLeader, kPartition},
       leader_isolated},
      {"leader-in-minority",
       "the leader is partitioned into the largest possible minority",
       {kLeader, kPartition},
       leader_in_minority},
      {"old-leader-returns",
       "a cut-off leader returns just as its successor is cut off",
       {kLeader, kPartition},
       old_leader_returns},
      {"new-leader-fails",
       "up to three leaders in a row are cut off just after their election",
       {kLeader, kPartition},
       new_leader_fails},
      {"short-terms",
       "one leader is muted as it wins, the next while it replicates its log",
       {kLeader, kPartition, kDelay},
       short_terms},
      {"leader-resumes-in-election",
       "a paused leader resumes just as a follower stands for election",
       {kLeader, kPause, kDelay},
       leader_resumes_in_election},
      {"flapping-links",
       "random one-way cuts change faster than an election completes",
       {kLeader, kPartition, kDelay},
       flapping_links},
      {"new-leader-read",
       "a leader receives a burst of reads as it is elected",
       {kLeader, kPartition, kProbes},
       new_leader_read},
      {"contested-election",
       "an election on a slow network, during which voters restart",
       {kLeader, kPartition, kDelay},
       contested_election},
      {"voter-crashes",
       "a node crashes as it votes, then joins the nodes that missed the election",
       {kLeader, kPartition, kCrash},
       voter_crashes},
      {"paused-leader-resumes",
       "a leader that was deposed while paused receives a burst of reads",
       {kLeader, kPause, kProbes},
       paused_leader_resumes,
       false,
       true},
      {"lagging-follower-leads",
       "a follower falls far behind, catches up and is made leader",
       {kLeader, kPartition},
       lagging_follower_leads},
      {"quorum-member-crashes",
       "a member of a bare majority crashes, then joins the stale nodes",
       {kLeader, kPartition, kCrash},
       quorum_member_crashes},
      {"damaged-node-leads",
       "a member of a bare majority restarts on a damaged file, then joins the stale nodes",
       {kLeader, kPartition, kCorruption},
       damaged_node_leads},
      {"crash-after-disk-error",
       "nodes crash soon after a disk error",
       {kLeader, kDiskError, kCrash},
       crash_after_disk_error},
      {"restarted-node-read",
       "a node that restarts with stale data receives a burst of reads",
       {kLeader, kCrash, kProbes},
       restarted_node_read},
      {"crash-during-catch-up",
       "followers that are far behind crash repeatedly as they catch up",
       {kLeader, kCrash},
       crash_during_catch_up},
      {"cluster-restart",
       "all nodes crash at once under load, once or twice",
       {kCrash},
       cluster_restart},
      {"late-acknowledgements",
       "a deposed leader receives a read, then old messages from a follower",
       {kLeader, kPartition, kPause, kDelay, kProbes},
       late_acknowledgements},
      {"follower-needs-snapshot",
       "a cut-off follower misses 5,500 writes (runs only if named)",
       {kLeader, kPartition},
       follower_needs_snapshot,
       true},
      {"crash-during-compaction",
       "the load stops, and all nodes crash just after a compaction, four times",
       {kCrash, kCompaction},
       crash_during_compaction},
      {"partition-during-reconfiguration",
       "partitions while a member is out, and while it rejoins",
       {kLeader, kPartition, kMembership},
       partition_during_reconfiguration},
      {"spares-take-over",
       "the cluster shrinks, two spares replace old members, and the leader is cut off",
       {kLeader, kPartition, kMembership},
       spares_take_over},
      {"removals-on-isolated-leader",
       "a leader in a minority is asked to remove members of the other side",
       {kLeader, kPartition, kMembership},
       removals_on_isolated_leader},
      {"failover-during-custom-fault",
       "the leader is cut off while a custom fault, such as a migration, is under way",
       {kLeader, kPartition, kCustomFault},
       failover_during_custom_fault},
      {"outage-during-sync",
       "the leader is muted briefly while the followers' syncs are slow",
       {kLeader, kPartition, kDiskDelay},
       outage_during_sync},
      {"catch-up-on-slow-disk",
       "a follower with slow syncs catches up and is cut off again, six times",
       {kLeader, kPartition, kDelay, kDiskDelay},
       catch_up_on_slow_disk},
      {"load-burst", "the load rises to six times its rate", {}, load_burst},
      {"unanswered-commits",
       "changes are replicated but their responses are lost, and then the leader fails",
       {kSafeRetries, kPartition, kCrash},
       unanswered_commits},
      {"unanswered-proposals",
       "a leader is briefly without followers, and then receives the retries of changes",
       {kSafeRetries, kLeader, kPause},
       unanswered_proposals},
      {"failed-sync-in-quorum",
       "a follower outlives failed syncs, acknowledges writes that another misses, and loses "
       "power "
       "(runs only if named)",
       {kLeader, kPartition, kDiskError, kPowerLoss},
       failed_sync_in_quorum,
       true},
      {"changing-quorums",
       "a node that was away catches up, must lead, and brings the others up to date, up to three "
       "times (runs only if named)",
       {kLeader, kPartition},
       changing_quorums,
       true},
      {"long-absence",
       "a follower is away for 15 s, and writes must succeed to the end; with always_available, "
       "that node must serve too (runs only if named)",
       {kSpareNode, kPartition},
       long_absence,
       true},
      {"both-sides-write",
       "three nodes in turn are cut off, while both sides write, delete and recreate the same keys",
       {kConflicts, kPartition},
       both_sides_write},
      {"away-during-deletions",
       "a node is cut off or down while keys that it has are deleted, and the others may restart",
       {kConflicts, kPartition},
       away_during_deletions},
  };
  return sequences;
}

const FaultSequence* find_sequence(std::string_view name) {
  const auto found = std::ranges::find(all_sequences(), name, &FaultSequence::name);
  return found == all_sequences().end() ? nullptr : &*found;
}

}  // namespace assay
