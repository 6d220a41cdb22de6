#include "harness/testing/oracle/flawed_store.h"

#include <algorithm>

namespace assay::oracle {
namespace {

using enum FlawEffect;

bool is_final(const Op& op) { return op.extra["phase"] == Value("final"); }

// What the manual allows: ten election timeouts, at least 4 s, and an operation's timeout.
Nanos allowed_outage(const Design& design) {
  const Nanos timeout = design.retries() == Retries::kNever
                            ? seconds(1)
                            : std::max(seconds(3), design.quirks.election * 4);
  return std::max(seconds(4), design.quirks.election * 10) + timeout;
}

}  // namespace

FlawedStore::FlawedStore(const Design& design, Truth& truth, Loop& loop, Rng rng, int first)
    : design_(design),
      truth_(truth),
      loop_(loop),
      store_(design, loop, rng, first),
      trickle_(rng.stream("trickle")),
      flaw_(design.flaw) {
  if (truth.runs > 1 && flaw_ && flaw_->first_run_only) flaw_.reset();
}

bool FlawedStore::has(FlawEffect effect) const {
  return active_since_ != kNever && flaw_->effect == effect;
}

bool FlawedStore::in_scope(int node, const Op& op) const {
  switch (flaw_->scope) {
    case FlawScope::kOneNode:
      return node == flaw_->node;
    case FlawScope::kSomeKeys:
      return !op.key.empty() && op.key.text().back() % 3 == 1;
    case FlawScope::kOneKind:
      return op.f == f::cas || op.f == f::txn || op.f == f::log_append || op.f == f::enqueue;
    default:
      return true;
  }
}

bool FlawedStore::is_starved() const {
  if (!design_.quirks.cpu_quota || design_.flaw || truth_.runs > 1 || first_request_ == kNever)
    return false;
  const Nanos since = loop_.now() - first_request_ - seconds(1);
  return since > Nanos{} && since < allowed_outage(design_) + seconds(4);
}

bool FlawedStore::is_stalled() const {
  return (has(kStall) || has(kSpin)) &&
         loop_.now() < active_since_ + allowed_outage(design_) + seconds(4);
}

void FlawedStore::trigger(FlawTrigger event) {
  for (const Flaw& rival : design_.rivals)
    if (rival.trigger == event && active_since_ == kNever) flaw_ = rival;
  if (flaw_ && flaw_->trigger == event) active_since_ = std::min(active_since_, loop_.now());
}

// The restart that matters is the leader's. Where nobody can see who leads, it is a fixed node's.
void FlawedStore::crash(int node) {
  if (design_.flaw && node == (design_.shows_leader() ? store_.leader() : design_.flaw->node))
    awaiting_restart_.insert(node);
}

void FlawedStore::boot(sim::Machine& machine) {
  store_.boot(machine);
  stints_.erase(machine.index() % design_.replicas());
  if (!awaiting_restart_.contains(machine.index() % design_.replicas())) return;
  truth_.restart_reached = true;
  trigger(FlawTrigger::kRestart);
}

void FlawedStore::tick(int node) {
  store_.tick(node);
  if (active_since_ != kNever && flaw_->is_brief && loop_.now() > active_since_ + seconds(2)) {
    flaw_ = design_.sequel;
    if (!flaw_) active_since_ = kNever;
  }
  sim::Machine* machine = store_.ready_machine(node);
  if (is_whole()) {
    last_whole_ = loop_.now();
    last_whole_term_ = store_.term();
  }
  if (machine == nullptr || first_request_ == kNever) return;
  if (loop_.now() > first_request_ + seconds(1)) trigger(FlawTrigger::kAlways);
  note_silence(node);
  if (store_.term() > 1) trigger(FlawTrigger::kFailover);
  if (loop_.now() > last_whole_ + seconds(1)) trigger(FlawTrigger::kPartition);
  if (has(kStopReplicating) && in_scope(node, {})) store_.freeze(node);
  if (streak_) watch_stall();
  if (loop_.now() >= next_host_line_) report_host(*machine);
}

void FlawedStore::note_silence(int node) {
  const Nanos now = loop_.now();
  Stint& own = stints_.try_emplace(node, Stint{now, now}).first->second;
  if (now - own.last > kTick * 2) {
    own.begin = now;
    trigger(FlawTrigger::kPause);
  }
  own.last = now;
  for (const auto& [other, its] : stints_)
    if (now - std::max(own.begin, its.begin) > kTick * 6 && now - its.last <= kTick &&
        !store_.hears(node, other))
      trigger(FlawTrigger::kCut);
}

// As harness/run/host_monitor.cc would.
void FlawedStore::report_host(sim::Machine& machine) {
  next_host_line_ = loop_.now() + seconds(1);
  const int load = has(kSpin) && is_stalled() ? 2000 : 50;
  const bool is_throttled = is_starved() || (design_.quirks.cpu_quota && load > 100);
  const bool hiccup =
      design_.quirks.host_hiccups && !is_stalled() && loop_.now() / seconds(1) % 30 == 12;
  machine.world().observe(f::host,
                          Value::object({{Symbol("stall"), milliseconds(hiccup ? 1100 : 0).count},
                                         {Symbol("idle_percent"), std::max(0, 100 - load)},
                                         {Symbol("throttled_percent"), is_throttled ? 100 : 0},
                                         {Symbol("nodes_cpu_percent"), load / 10},
                                         {Symbol("load_percent"), load},
                                         {Symbol("nodes_load_percent"), load}}));
}

void FlawedStore::request(int node, const Op& op, const Reply& reply) {
  first_request_ = std::min(first_request_, loop_.now());
  if (is_starved()) return;
  if ((design_.guards_need_all && !op.expected.none() && !is_whole()) || misses_a_node(node, op))
    return reply(refusal(op, "unavailable"));
  if (active_since_ == kNever || !in_scope(node, op)) return store_.request(node, op, reply);
  if (has(kExit)) {
    // A node that never stays up has crashed, even if its code is that of a planned exit.
    truth_.broken.insert(Guarantee::kNoCrashes);
    throw sim::ProcessExit({.code = design_.exits_on_purpose ? kPlannedExitCode : 2}, "");
  }
  if (has(kWriteAlone) && writes_alone(node, op)) return reply(store_.commit(op));
  if (flaw_->spares_mismatches && op.f == f::cas &&
      op.value.as_array()[0] != store_.committed_value({.f = f::read, .key = op.key}))
    return reply(refusal(op, "mismatch"));
  if (flaw_->trickles && trickle_.chance(1, 10)) return store_.request(node, op, reply);
  if (has(kHang) || has(kRefuse)) note_failure(op);
  if (is_stalled()) note_stall(op);
  if (has(kHang)) return;
  if (has(kRefuse) || is_stalled()) return reply(refusal(op, "unavailable"));
  if (has(kLose) && op.f == f::enqueue && op.value.as_int() % 5 == 0) {
    truth_.broken.insert(Guarantee::kQueue);
    return reply(complete(op, OpType::kOk));
  }
  store_.request(node, op, [=, this](const Op& done) {
    if (has(kRepeat) && op.f == f::log_append && done.type == OpType::kOk) store_.commit(op);
    reply(done);
  });
}

bool FlawedStore::is_whole() const {
  for (int a = 0; a < design_.replicas(); ++a)
    for (int b = 0; b < design_.replicas(); ++b)
      if (!store_.hears(a, b)) return false;
  return true;
}

bool FlawedStore::misses_a_node(int node, const Op& op) const {
  const auto& flaw = design_.absence;
  if (!flaw || std::ranges::count(flaw->refused, op.f.text()) == 0 || is_whole() ||
      loop_.now() - last_whole_ < flaw->after)
    return false;
  if (design_.shape != Shape::kEveryNode) return store_.term() == last_whole_term_;
  for (int peer = 0; peer < design_.replicas(); ++peer)
    if (peer != node && store_.hears(node, peer)) return false;
  return true;
}

// The state is shared, so only the missing quorum gives such a write away.
bool FlawedStore::writes_alone(int node, const Op& op) {
  if (is_lookup(op) || !store_.has_quorum(store_.leader()) || store_.hears(node, store_.leader()))
    return false;
  const Nanos active = loop_.now() - active_since_;
  const bool is_certain = !design_.non_voters.are_promoted && !design_.exits_on_purpose;
  if (is_certain && op.f == f::write && active > seconds(4) && active < seconds(6))
    truth_.broken.insert(Guarantee::kQuorumWrites);
  return true;
}

// These flaws never end, so they outlast any recovery time.
void FlawedStore::note_failure(const Op& op) {
  truth_.broken.insert(Guarantee::kAvailability);
  if (flaw_->scope != FlawScope::kOneNode && !flaw_->trickles && is_lookup(op) &&
      acknowledged_.contains(op.key))
    truth_.broken.insert(Guarantee::kCommitBeforeAck);
}

void FlawedStore::note_stall(const Op& op) {
  const Nanos now = loop_.now();
  if (is_final(op)) return;
  if (!streak_ || now - streak_->last > milliseconds(500))
    streak_ = {now, now, store_.term(), {0, 1, 2}};
  streak_->last = now;
  watch_stall();
  if (streak_ && now - streak_->begin > allowed_outage(design_) + seconds(2))
    truth_.broken.insert(Guarantee::kAvailability);
}

// Ends the streak whenever a correct store might be unavailable too.
void FlawedStore::watch_stall() {
  const int leader = store_.leader();
  std::erase_if(streak_->followers, [&](int node) {
    return node == leader || node >= design_.replicas() || !store_.is_linked(leader, node) ||
           store_.lag(node) > 5;
  });
  // A primary may wait for any replica before it writes, and an unknown leader may be the victim.
  // Voters that change are uncertain.
  const bool needs_all = design_.elects() ? !design_.status || design_.non_voters.are_promoted
                                          : flaw_->scope != FlawScope::kAll;
  const bool deposed =
      design_.elects() && (streak_->term != store_.term() || !store_.has_quorum(leader));
  if (deposed || (design_.replicas() > 1 && streak_->followers.empty()) ||
      (!is_whole() && (needs_all || design_.replicas() == 1)))
    streak_.reset();
}

Op FlawedStore::deliver(int node, const Op& request, Op answer) {
  if (!design_.tokens) {
    answer.revision = answer.at = {};
    if (answer.error) answer.error->current = {};
  }
  if (answer.type != OpType::kOk) return answer;
  if (request.f == f::read && !answer.value.is_null())
    first_reads_.try_emplace(request.key, answer);
  if (!is_lookup(request)) {
    acknowledged_.try_emplace(request.key, loop_.now());
  } else if (active_since_ != kNever && in_scope(node, request)) {
    falsify(request, answer);
  } else if (design_.retries() == Retries::kUnsafe) {
    note_repeated_records(answer);
  }
  return answer;
}

void FlawedStore::note_repeated_records(const Op& poll) {
  std::set<int64_t> records;
  for (const Value& record : poll.value.as_array())
    if (!records.insert(record.as_array()[1].as_int()).second)
      truth_.broken.insert(Guarantee::kLog);
}

void FlawedStore::falsify(const Op& request, Op& answer) {
  const auto written = acknowledged_.find(request.key);
  if (written == acknowledged_.end() || written->second >= request.time) return;
  if (has(kCorrupt)) {
    answer.value = -7;
    truth_.broken.insert(design_.stale_reads ? Guarantee::kWeakerReads
                                             : Guarantee::kLinearizableReads);
  } else if (has(kLose)) {
    answer.value = request.f == f::read ? Value() : Value::array({});
    if (design_.tokens) answer.revision = Token(int64_t{0});
    if (is_final(request)) truth_.broken.insert(Guarantee::kCommitBeforeAck);
  } else if (has(kStale) && request.f == f::read && first_reads_.contains(request.key)) {
    const Op& first = first_reads_.at(request.key);
    answer.value = first.value;
    answer.revision = first.revision;
    answer.at = first.at;
  } else if (has(kRepeat)) {
    note_repeated_records(answer);
  } else if (has(kStopReplicating) && is_final(request)) {
    stale_in_the_end_ |= answer.value != store_.committed_value(request);
  }
}

void FlawedStore::end_run() {
  for (int node = 0; has(kStopReplicating) && node < design_.replicas(); ++node)
    if (in_scope(node, {}) && store_.votes(node) && store_.lag(node) > 0 &&
        (design_.status || stale_in_the_end_))
      truth_.broken.insert(Guarantee::kConvergence);
}

}  // namespace assay::oracle
