#include "nemesis/schedule/episode.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/timeline/backoff.h"
#include "nemesis/schedule/episode_plan.h"
#include "nemesis/schedule/log_moments.h"

namespace assay {
namespace {

using step::Condition;

constexpr int kServed = 25;  // ok operations: a few more than the non-vacuity checker requires
constexpr Nanos kRetryPause = seconds(1);   // as in the availability checker
constexpr Nanos kStallMargin = seconds(1);  // so that the checker is sure to see a stall
constexpr Nanos kWriteWaitMax = seconds(2);
constexpr Nanos kShortBackoff = seconds(2);  // not worth a wait
constexpr Nanos kLongHeal = seconds(5);
constexpr Nanos kLinePoll = milliseconds(1);

bool awaits_election(const step::Await& await) {
  return await.condition == Condition::kLeader || await.condition == Condition::kCandidate;
}

FaultInterval in_force_by(const HistoryHeader& header, const Op& started) {
  FaultInterval fault{.kind = std::string(started_fault(started.f))};
  fault.completed = true;
  fault.effect = traits_of(header, fault.kind).effect;
  // Stalls come when the store runs the code, so only their end can say that there were some.
  fault.bit =
      started.value.bool_or(fault.effect == FaultEffect::kThreadStall ? "installed" : "bit", false);
  fault.acks_pass = started.value.bool_or("acks_pass", false);
  for (const Value& node : started.value["victims"].as_array())
    fault.victims.push_back(node.as_symbol());
  if (const Value& members = started.value["members"]; members.is_array()) {
    fault.begin = {};
    for (const Value& node : members.as_array()) fault.members.push_back(node.as_symbol());
  }
  const auto read = [&](const char* name, auto& links) {
    if (!started.value[name].is_array()) return;
    for (const Value& link : started.value[name].as_array())
      links.emplace_back(link.as_array()[0].as_symbol(), link.as_array()[1].as_symbol());
  };
  read("cut", fault.cut);
  read("delayed", fault.delayed);
  read("faulty", fault.faulty);
  return fault;
}

}  // namespace

Episode::Episode(EpisodeContext& shared, const Aim& aim, std::function<void(Steps&)> write)
    : shared_(shared),
      group_(aim.group),
      errors_before_(shared.traffic.errors()),
      leader_before_(shared.cluster.leader(group_)) {
  // An action may have moved all keys off the shard.
  if (shared.actions.empty() && !aim.is_global && shared.cluster.topology()[group_].shard > 0)
    shared.traffic.count_only(group_);
  steps_.emplace_back(step::Then{std::move(write)});
  find_majority();
}

Next Episode::next(const Context& context) {
  while (true) {
    if (steps_.empty() && stage_ == Stage::kHealing) break;
    // What is in force is known only once every start has completed.
    if (steps_.empty() && starts_open_ > 0) return Next::pending();
    if (steps_.empty()) begin_healing(context.now);
    if (current_.began == kNever) {
      current_.began = context.now;
      shared_.traffic.restart_tally();
    }
    Next next = std::visit([&](const auto& step) { return run(step, context); }, steps_.front());
    if (next.kind != Next::Kind::kDone) return next;
    steps_.pop_front();
    current_ = {};
    if (std::exchange(abandoned_, false)) steps_.clear();
  }

  find_interruptions();
  // The next partition could drop the retransmission too. The waits would then add up, until a link
  // that the majority needs is silent for a minute.
  const Nanos resumed = std::min(links_resume_, shared_.outage.latest);
  return context.now < resumed ? Next::pending(resumed) : Next::done();
}

void Episode::taken(const Context& context, const Next& next) {
  if (const std::string_view kind = started_fault(next.op.f); !kind.empty()) {
    starts_.push_back({std::string(kind), context.now});
    shared_.starting.emplace(kind);
  } else {
    stopped_nodes_[std::string(stopped_fault(next.op.f))] =
        Symbol(next.op.value.text_or("node", ""));
  }
  current_.invoked = true;
  const Topology& topology = shared_.cluster.topology();
  leaders_at_start_.assign(topology.group_count(), {});
  for (int group = 0; group < topology.group_count(); ++group)
    if (const int leader = shared_.cluster.leader(group); leader >= 0)
      leaders_at_start_[group] = topology.nodes()[leader];
  ++(started_fault(next.op.f).empty() ? stops_open_ : starts_open_);
  shared_.traffic.stay_awake(starts_open_ > 0);
}

void Episode::update(const Context& context, Worker, const Op& completion) {
  const bool started = !started_fault(completion.f).empty();
  const std::string_view kind = started ? started_fault(completion.f) : stopped_fault(completion.f);
  if (!started && traits_of(shared_.header, kind).effect == FaultEffect::kThreadStall)
    result_.reached &= completion.value.bool_or("bit", false);
  // A heal that another fault has made fail is repeated once that one has ended.
  if (stage_ == Stage::kHealing || completion.value.bool_or("healed", true)) {
    const Symbol node = started ? Symbol() : stopped_nodes_[std::string(kind)];
    for (FaultInterval& fault : in_force_)
      if (fault.kind == kind) std::erase(fault.victims, node);
    std::erase_if(in_force_, [&](const FaultInterval& fault) {
      const bool is_replaced =
          fault.of_links() || traits_of(shared_.header, kind).changes_members();
      return fault.kind == kind && (started ? is_replaced : node.empty() || fault.victims.empty());
    });
  }
  // Further faults could hide a join that hangs.
  result_.recovered &= stage_ != Stage::kHealing || completion.value["unjoined"].is_null();
  shared_.starting.erase(std::string(kind));
  for (const FaultInterval& backoff : backoffs_after(completion))
    if (const Nanos left = backoff.end - backoff.begin; left > kShortBackoff)
      links_resume_ = std::max(links_resume_, context.now + left);
  if (started) {
    in_force_.push_back(in_force_by(shared_.header, completion));
    if (shared_.view != nullptr) in_force_.back().voters = shared_.view->voters();
    const bool is_alone = faults_started_ + starts_open_ == 1;
    TimedStart& start =
        *std::ranges::find(starts_.rbegin(), starts_.rend(), kind, &TimedStart::kind);
    start.completed = context.now;
    start.bit = in_force_.back().bit;
    if (is_alone && start.bit) shared_.durations[start.kind] = context.now - start.invoked;
    // An action may fail when it is disturbed, and a crash cuts a shutdown short.
    const auto crashes = [this](const TimedStart& other) {
      return traits_of(shared_.header, other.kind).crashes();
    };
    result_.reached &=
        start.bit ||
        (!is_alone && shared_.actions.contains(start.kind) &&
         !shared_.spent.contains(start.kind)) ||
        (in_force_.back().effect == FaultEffect::kRestart && std::ranges::any_of(starts_, crashes));
    if (!result_.reached && !in_force_.back().bit && result_.missed.empty())
      result_.missed = std::string(kind)
                           .append(" had no effect: ")
                           .append(completion.value.text_or("evidence", "").substr(0, 300));
    if (in_force_.back().bit) {
      shared_.spent.erase(std::string(kind));
      if (traits_of(shared_.header, kind).runs_once()) shared_.spent.emplace(kind);
    }
    shared_.failures[std::string(kind)] += !in_force_.back().bit;
    kinds_started_.emplace(kind);
    if (const FaultTraits traits = traits_of(shared_.header, kind);
        traits.is_procedure() || traits.durability != DurabilityNeeded::kNone ||
        traits.effect == FaultEffect::kThreadStall)
      may_differ_ = true;
    const bool failed_alone =
        kinds_started_.size() == 1 && starts_open_ == 1 && !in_force_.back().bit;
    result_.failed_alone = failed_alone ? kind : "";
    result_.took_effect |= in_force_.back().bit;
    if (is_owed_under(shared_.header, {in_force_.back()})) result_.left_majority.emplace(kind);
    cover_leader(in_force_.back(), Takeover::kNotSeen);
    if (faults_started_ == 0) count_only_shard_of(in_force_.back());
    // A step that did not wait for this start has counted answers from before the fault.
    shared_.traffic.restart_tally();
    ++faults_started_;
    --starts_open_;
  } else {
    --stops_open_;
  }
  shared_.traffic.stay_awake(starts_open_ > 0);
  shared_.traffic.wake();
  find_majority();
  const bool leader_lost = faults_started_ == 1 && owed_ && leader_before_ >= 0 &&
                           std::ranges::count(majority_, leader_before_) == 0;
  leader_lost_ = leader_lost ? context.now : kNever;
}

// Other shards go on serving, which says nothing of the one whose nodes were named.
void Episode::count_only_shard_of(const FaultInterval& fault) {
  const Topology& topology = shared_.cluster.topology();
  std::set<int> groups;
  for (const Symbol victim : fault.victims) groups.insert(topology.group_of(victim));
  if (shared_.actions.empty() && groups.size() == 1 && *groups.begin() == group_ &&
      topology[group_].shard > 0)
    shared_.traffic.count_only(group_);
}

void Episode::cover_leader(const FaultInterval& fault, Takeover takeover) {
  const auto coverage = shared_.coverage.find(fault.kind);
  if (coverage != shared_.coverage.end() && fault.bit)
    coverage->second.add(fault, leaders_at_start_, takeover);
}

// The episode's first fault is in force, alone, and a majority owes service.
bool Episode::tests_takeover() const {
  return stage_ == Stage::kFaults && owed_ && faults_started_ == 1 && in_force_.size() == 1 &&
         starts_open_ + stops_open_ == 0;
}

// A fault is sure to be in force only once it is verified. The last quarter of a call that succeeds
// may be no more than its answer and its command's exit.
void Episode::find_interruptions() {
  for (const TimedStart& call : starts_) {
    if (!traits_of(shared_.header, call.kind).action) continue;
    const Nanos last = call.bit ? call.completed - (call.completed - call.invoked) / 4 : kNever;
    for (const TimedStart& fault : starts_) {
      const bool is_call = shared_.actions.contains(fault.kind);
      const Nanos struck = is_call ? fault.invoked : fault.completed;
      if ((fault.bit || is_call) && fault.invoked < call.completed && struck >= call.invoked &&
          struck <= last)
        result_.interruptions.insert(pair_name(call.kind, fault.kind));
    }
  }
}

// Links first: a restarted node may need a majority before it reports that it is up.
void Episode::begin_healing(Nanos now) {
  stage_ = Stage::kHealing;
  healing_began_ = now;
  shared_.traffic.count_only(std::nullopt);
  shared_.traffic.set_level(LoadLevel::kNormal);
  shared_.traffic.spare({});
  for (const FaultInterval& fault : in_force_) {
    const step::Stop stop{fault.kind, fault.of_links()};
    steps_.insert(fault.of_links() ? steps_.begin() : steps_.end(), stop);
  }
  steps_.emplace_back(step::Await{Condition::kHealed});
  steps_.emplace_back(step::AimReads{});
  steps_.emplace_back(step::Await{Condition::kRecovered});
  steps_.emplace_back(step::Compare{});
}

void Episode::find_majority() {
  const auto& nodes = shared_.cluster.nodes();
  // A network that a sequence has slowed everywhere still carries a majority.
  std::vector<FaultInterval> faults = in_force_;
  const size_t size = shared_.cluster.topology()[group_].size;
  slowed_ = 0 < std::erase_if(faults, [&](const FaultInterval& fault) {
              const size_t links = fault.delayed.size();
              return links > 0 &&
                     (links == size * (size - 1) || links == nodes.size() * (nodes.size() - 1));
            });
  // Nodes serve between their stalls.
  slowed_ |= 0 < std::erase_if(faults, [](const FaultInterval& fault) {
               return fault.effect == FaultEffect::kThreadStall;
             });
  // Nothing is owed during an action, but its node may well serve.
  const bool in_action =
      faults.size() > 1 && 0 < std::erase_if(faults, [this](const FaultInterval& fault) {
                             return shared_.actions.contains(fault.kind);
                           });
  const std::vector<Symbol> members = connected_majority(shared_.header, faults, {}, {});
  majority_.clear();
  for (const NodeInfo& node : nodes) {
    if (std::ranges::count(members, Symbol(node.name)) > 0) {
      majority_.push_back(node.index);
    } else if (!shared_.cluster.runs(node.index)) {
      faults.push_back(stopped_node(Symbol(node.name)));
    }
  }
  owed_ = !slowed_ && !in_action && is_owed_under(shared_.header, std::move(faults));
}

Next Episode::invoke(const std::string& kind, Op op, bool wait, const Context& context) const {
  const Worker lane = shared_.lanes.at(kind);
  if (current_.invoked && !wait) return Next::done();
  if (!context.workers->is_free(lane)) return Next::pending();
  if (current_.invoked) return Next::done();
  op.process = kNemesis;
  op.time = context.now;
  return Next::ready(std::move(op), lane);
}

Next Episode::run(const step::Start& start, const Context& context) {
  return invoke(start.kind, {.f = start_of(start.kind), .value = start.value}, start.wait, context);
}

Next Episode::run(const step::Stop& stop, const Context& context) {
  Op op{.f = stop_of(stop.kind)};
  if (stop.node >= 0)
    op.value = Value::object({{Symbol("node"), shared_.cluster.nodes()[stop.node].name}});
  return invoke(stop.kind, std::move(op), stop.wait, context);
}

Next Episode::run(const step::AwaitLine& line, const Context& context) {
  if (shared_.moments->hit()) return Next::done();
  if (context.now < std::max(current_.began, links_resume_) + line.timeout)
    return Next::pending(context.now + kLinePoll);
  return Next::done();
}

Next Episode::run(const step::Miss& miss, const Context&) {
  if (std::exchange(result_.reached, false)) result_.missed = miss.why;
  return Next::done();
}

Next Episode::run(const step::Compare&, const Context& context) {
  constexpr Nanos kQuietMax = milliseconds(1500), kComparisonPoll = milliseconds(10);
  if (stage_ == Stage::kHealing && !std::exchange(measured_, true))
    result_.recovery = context.now - healing_began_;
  const ComparisonControl& comparison = shared_.comparison;
  if (may_differ_ && result_.recovered && comparison.is_possible() &&
      context.now - current_.began < kQuietMax) {
    shared_.traffic.spare(shared_.cluster.topology().client_nodes());
    shared_.traffic.aim_reads({});
    if (!shared_.traffic.has_open_write() && !std::exchange(current_.invoked, true))
      comparison.begin();
    if (!current_.invoked || comparison.is_under_way())
      return Next::pending(context.now + kComparisonPoll);
  }
  may_differ_ &= !in_force_.empty();
  shared_.traffic.spare({});
  return Next::done();
}

Next Episode::run(const step::Hold& hold, const Context& context) {
  observe(context.now);
  const Nanos until = current_.began + hold.span;
  return context.now < until ? Next::pending(until) : Next::done();
}

Next Episode::run(const step::SetLoad& load, const Context&) {
  shared_.traffic.set_level(load.level);
  return Next::done();
}

Next Episode::run(const step::AimReads& reads, const Context&) {
  shared_.traffic.aim_reads(entrances_to(reads.nodes));
  shared_.traffic.wake();
  return Next::done();
}

Next Episode::run(const step::Spare& spare, const Context&) {
  shared_.traffic.spare(spare.nodes);
  return Next::done();
}

Next Episode::run(const step::Then& then, const Context&) {
  if (then.unless_missed && !result_.reached) return Next::done();
  Steps builder(shared_.cluster, group_, shared_.means, shared_.tick, shared_.rng);
  then.write(builder);
  const std::vector<FaultStep> more = builder.take();
  steps_.insert(std::next(steps_.begin()), more.begin(), more.end());
  return Next::done();
}

Next Episode::run(const step::Await& await, const Context& context) {
  observe(context.now);
  if (await.condition == Condition::kRecovered && stage_ == Stage::kHealing)
    follow_recovery(context.now);
  const bool reached = holds(await, context);
  // A new member may be promoted only once it has caught up.
  const bool needs_catch_up =
      await.condition == Condition::kHealed ||
      (await.condition == Condition::kRecovered && stage_ == Stage::kFaults);
  if (needs_catch_up && shared_.view != nullptr && context.now - current_.began > kLongHeal)
    shared_.traffic.spare(!reached && shared_.view->is_catching_up(context.now) ? majority_
                                                                                : NodeSet{});
  if (reached || context.now >= deadline(await, context.now)) {
    if (!reached && !await.optional) time_out(await);
    if (current_.overdue) shared_.outage.limit = {};
    return Next::done();
  }
  current_.overdue |= awaits_service(await, context.now) &&
                      context.now - current_.began > shared_.stall_limit + kStallMargin;
  // Status samples arrive without a completion, so the condition is polled.
  const Nanos poll = shared_.tick / 15;
  if (awaits_election(await) && context.now >= current_.next_sample) {
    current_.next_sample = context.now + poll;
    shared_.sample_now();
  }
  return Next::pending(context.now + poll / 2);
}

// A slow node might never catch up under load.
void Episode::follow_recovery(Nanos now) {
  if (serves_again() && !std::exchange(measured_, true)) result_.recovery = now - healing_began_;
  const ClusterView* view = shared_.view;
  const bool rests =
      view != nullptr && now - current_.began > kRetryPause && current_.wrote &&
      (view->is_catching_up(now) ||
       (!all_serve() &&
        load_rests_for_straggler(now - std::max(current_.began, view->progress_by(now)))));
  shared_.traffic.spare(rests ? majority_ : NodeSet{});
}

bool Episode::serves_again() const {
  const Tally served = shared_.traffic.tally(majority_);
  const Topology& topology = shared_.cluster.topology();
  for (int group = 0; shared_.means.has_leader && group < topology.group_count(); ++group)
    if (topology[group].leads && shared_.cluster.leader(group) < 0) return false;
  return served.ok >= kServed && served.writes_ok > 0 && all_serve();
}

// The nodes through which clients reach these nodes.
NodeSet Episode::entrances_to(const NodeSet& nodes) const {
  const Topology& topology = shared_.cluster.topology();
  return nodes.empty() || topology[topology.group_of(nodes.front())].clients
             ? nodes
             : topology.client_nodes();
}

void Episode::observe(Nanos now) {
  const Tally served = shared_.traffic.tally(majority_);
  if (served.ok > current_.ok && current_.ok < kServed) current_.progress = now;
  current_.ok = served.ok;
  const bool all_run =
      std::ranges::all_of(majority_, [this](int node) { return shared_.cluster.runs(node); });
  current_.saw_restart |= std::exchange(current_.lacks_node, !all_run) && all_run;
  if (served.writes_ok > 0 && !std::exchange(current_.wrote, true)) current_.progress = now;
  if (served.writes_ok > 0 && leader_lost_ != kNever) {
    result_.failover = now - std::exchange(leader_lost_, kNever);
    shared_.failover = std::max(shared_.failover, *result_.failover);
  }
  // Within an election timeout, a write may still be the old leader's.
  if (std::exchange(current_.writes_ok, served.writes_ok) < served.writes_ok && !took_over_ &&
      tests_takeover() && now - starts_.front().invoked > shared_.tick &&
      !has_outage(majority_, ServiceGrain::kReadsOrWrites, now)) {
    took_over_ = true;
    cover_leader(in_force_.front(), Takeover::kSeen);
  }
  // Once a heal was invoked, a store may serve only because its node is back.
  if (stage_ == Stage::kHealing || stops_open_ > 0) return;
  if (in_force_.empty() || !in_force_.front().bit) return;
  if (shared_.traffic.errors() == errors_before_ &&
      !shared_.silent_kinds.contains(in_force_.front().kind))
    return;
  // Under a slowed network, which sequences start first, no service is due.
  if (slowed_) {
    result_.noticed.insert(in_force_.front().kind);
  } else if (faults_started_ == 1 && served.ok >= kServed && has_served_each(now) &&
             minority_was_asked(now)) {
    result_.exercised.insert(in_force_.front().kind);
  }
}

// Reads may go on from a copy while writes wait for a new leader. A workload that lost a write and
// has stopped writing waits for nothing.
bool Episode::awaits_failover(Nanos now) const {
  const auto waits = [&](const Tallies* workload) {
    const Tally served = workload->of(majority_);
    const bool writing =
        served.write_asked && (served.writes_open > 0 || now - served.write_ended <= kRetryPause);
    return (served.asked && served.ok == 0) || (writing && !served.write_answered);
  };
  return owed_ && shared_.outage.must_fail_over &&
         std::ranges::any_of(shared_.traffic.workloads(), waits);
}

// A store may serve until it notices the fault, so only the second half of the wait counts.
bool Episode::has_outage(const NodeSet& nodes, ServiceGrain grain, Nanos now) const {
  const Nanos since = now - (now - current_.began) / 2;
  return std::ranges::any_of(shared_.traffic.workloads(), [&](const Tallies* workload) {
    return workload->has_outage(nodes, since, grain);
  });
}

// A heal would cut it short, before the checker can tell whether it is too long.
bool Episode::has_owed_outage(Nanos now) const {
  if (owed_ && shared_.outage.must_fail_over &&
      has_outage(majority_, ServiceGrain::kReadsOrWrites, now))
    return true;
  const auto fails_alone = [&](const NodeInfo& node) {
    const auto stops = [&](const FaultInterval& one) { return may_stop(one, Symbol(node.name)); };
    return has_outage({node.index}, ServiceGrain::kEachKind, now) &&
           shared_.cluster.runs(node.index) && std::ranges::none_of(in_force_, stops);
  };
  return shared_.means.always_available &&
         std::ranges::any_of(shared_.cluster.nodes(), fails_alone);
}

bool Episode::awaits_service(const step::Await& await, Nanos now) const {
  return stage_ == Stage::kFaults &&
         (awaits_failover(now) ||
          (await.condition == Condition::kExercised && has_owed_outage(now)));
}

bool Episode::all_serve() const {
  return std::ranges::all_of(shared_.traffic.workloads(), [&](const Tallies* workload) {
    const Tally all = workload->of(majority_);
    if (all.write_asked && !all.write_answered) return false;
    return std::ranges::all_of(majority_, [&](int node) {
      const Tally tally = workload->of({node});
      return tally.answered || !tally.asked || !shared_.cluster.runs(node);
    });
  });
}

// Every workload needs its evidence. One that is only slow holds up no fault for long.
bool Episode::has_served_each(Nanos now) const {
  const auto is_served = [&](const Tallies* one) { return one->of(majority_).ok >= kServed; };
  return !awaits_failover(now) && (std::ranges::all_of(shared_.traffic.workloads(), is_served) ||
                                   now - std::max(current_.began, current_.progress) >=
                                       std::min(kWriteWaitMax, shared_.tick * 4));
}

// The clients of an isolated node often hang before the cut is confirmed. Only a request sent after
// that tests whether the node refuses, and a read may be served under a lease. A node that stays
// idle for long has no clients, and some workloads write only after a successful read.
bool Episode::minority_was_asked(Nanos now) const {
  if (in_force_.empty() || in_force_.front().cut.empty()) return true;
  NodeSet minority;
  for (const NodeInfo& node : shared_.cluster.nodes())
    if (std::ranges::count(majority_, node.index) == 0) minority.push_back(node.index);
  return std::ranges::all_of(shared_.traffic.workloads(), [&](const Tallies* workload) {
    const Tally tally = workload->of(minority);
    if (tally.invoked) return tally.write_asked || now - current_.began >= kWriteWaitMax;
    return minority.empty() || (!tally.asked && held_long_enough(now));
  });
}

bool Episode::holds(const step::Await& await, const Context& context) const {
  const Tally served = shared_.traffic.tally(majority_);
  const bool busy = served.ok >= kServed && served.writes_ok > 0;
  const int group =
      await.nodes.empty() ? group_ : shared_.cluster.topology().group_of(await.nodes.front());
  const int leader = shared_.cluster.leader(group);
  switch (await.condition) {
    case Condition::kWrites:
      if (!await.nodes.empty()) return shared_.traffic.tally(await.nodes).writes_ok >= await.count;
      return served.writes_ok >= await.count && !awaits_failover(context.now);
    case Condition::kCompacted:
      return served.compactions > 0;
    case Condition::kServing:
      return std::ranges::all_of(entrances_to(await.nodes),
                                 [&](int node) { return shared_.traffic.tally({node}).answered; });
    case Condition::kRunning:
      return std::ranges::all_of(await.nodes, [&](int node) { return shared_.cluster.runs(node); });
    case Condition::kCandidate:
      if (std::ranges::count(await.nodes, shared_.cluster.candidate(group)) > 0) return true;
      [[fallthrough]];
    case Condition::kLeader:
      return std::ranges::count(await.nodes, leader) > 0;
    case Condition::kJoining:
      return stops_open_ == 0 ||
             std::ranges::any_of(shared_.cluster.nodes(), [this](const NodeInfo& node) {
               return shared_.cluster.is_joining(node.index);
             });
    case Condition::kNoLeader:
      return leader < 0;
    case Condition::kExercised:
      return held_long_enough(context.now) &&
             ((busy && has_served_each(context.now)) || majority_.empty()) &&
             minority_was_asked(context.now) && !has_owed_outage(context.now);
    case Condition::kHealed:
      return std::ranges::all_of(
          shared_.lanes, [&](const auto& lane) { return context.workers->is_free(lane.second); });
    case Condition::kRecovered:
      break;
  }
  // A follower may forward requests while it is far behind.
  return serves_again() && !has_lagging_node();
}

Nanos Episode::deadline(const step::Await& await, Nanos now) const {
  const Nanos began = current_.began;
  if (await.timeout > Nanos{}) return began + await.timeout;
  const Nanos unavailable = shared_.stall_limit + kStallMargin;
  const Nanos patient =
      std::min(std::max(shared_.tick * 8, shared_.failover * 2), shared_.stall_limit * 2 / 3);
  if (await.condition == Condition::kHealed) return kNever;  // the operations have their own limits
  if (await.condition == Condition::kRecovered && (!all_serve() || has_lagging_node())) {
    const Nanos progress = shared_.view != nullptr ? shared_.view->progress_by(now) : Nanos{};
    const ProgressWait wait{std::max(unavailable * 2, shared_.outage.rejoin_time + unavailable),
                            shared_.outage.latest};
    return std::max({began + wait.timeout, wait.end(began, progress), shared_.load_end});
  }
  // A silent majority is given long enough to prove a liveness bug. Under partial connectivity
  // correct stores may stall too, so such a fault ends before that.
  if (awaits_service(await, now)) {
    // Nothing may be owed while a node starts again or catches up, which may never end.
    const Nanos owed_from = shared_.view != nullptr ? shared_.view->progress_by(now) : began;
    const Nanos longest = began + unavailable * 4;
    const Nanos proven =
        current_.saw_restart ? longest : std::min(owed_from + unavailable, longest);
    return std::max(began + unavailable, std::min(std::max(proven, began + shared_.outage.limit),
                                                  shared_.outage.latest));
  }
  if (await.condition == Condition::kServing ||
      (await.condition == Condition::kWrites && !await.nodes.empty()))
    return began + unavailable;
  if (await.condition == Condition::kWrites && current_.wrote && now >= shared_.cutoff) return now;
  if (current_.progress != kNever)
    return current_.progress + (awaits_election(await) ? shared_.tick * 2 : patient);
  if (owed_ && shared_.outage.must_fail_over) return began + unavailable;
  return began + patient;
}

void Episode::time_out(const step::Await& await) {
  if (await.condition == Condition::kRecovered) {
    result_.recovered &= all_serve() && !has_lagging_node();
    return;
  }
  result_.reached = false;
  // More faults on that node would show no more. A majority that was not given all its time gets a
  // second chance.
  if (await.condition == Condition::kExercised && tests_takeover() &&
      (shared_.outage.must_fail_over ||
       !shared_.waited_in_vain
            .insert(fmt::format("{} {}", in_force_.front().kind, fmt::join(majority_, ",")))
            .second))
    cover_leader(in_force_.front(), Takeover::kSeen);
  // With fewer writes than intended the remaining steps are still worth running.
  abandoned_ =
      await.condition != Condition::kWrites || shared_.traffic.tally(majority_).writes_ok == 0;
}

}  // namespace assay
