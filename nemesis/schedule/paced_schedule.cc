#include "nemesis/schedule/paced_schedule.h"

#include <algorithm>
#include <numeric>

#include "checkers/claims/fault_traits.h"
#include "nemesis/schedule/episode_generator.h"
#include "nemesis/schedule/log_moments.h"
#include "nemesis/schedule/script_steps.h"
#include "workloads/gen/deck.h"

namespace assay {
namespace {

class PacedSchedule final : public Generator {
 public:
  PacedSchedule(const Cluster& cluster, PacedOptions options, Rng rng, Gen load)
      : options_(std::move(options)),
        traffic_(options_.traffic, rng.stream("traffic"), std::move(load)),
        shared_{cluster,
                traffic_,
                options_.means,
                {},
                rng.stream("sequences"),
                options_.tick,
                options_.stall_limit,
                options_.outage,
                options_.sample_now},
        deck_(cards(options_), rng.stream("deck")),
        moments_(options_.episodes.empty() ? nullptr : options_.logs, options_.episodes.moments,
                 options_.episodes.covered),
        generator_(options_.episodes, shared_, options_.traffic.rate, rng.stream("episodes")) {
    shared_.moments = &moments_;
    for (const EpisodeFault& fault : options_.episodes.faults)
      if (!fault.nemesis->lasts()) shared_.actions.insert(fault.kind());
    shared_.view = options_.view;
    shared_.comparison = options_.comparison;
    shared_.header.raw = options_.header;
    for (const NodeInfo& node : cluster.nodes()) shared_.header.nodes.push_back(node.name);
    for (const PacedFault& fault : options_.faults) {
      shared_.lanes[fault.kind] = fault.lane;
      if (fault.silent) shared_.silent_kinds.insert(fault.kind);
      shapes_.emplace_back(fault.pattern.shapes, rng.stream(fault.kind));
    }
    for (const PacedGoal& goal : options_.goals)
      if (goal.kind == GoalKind::kLeader)
        shared_.coverage.try_emplace(fault_of(goal).kind, shared_.header,
                                     traits_of(shared_.header, fault_of(goal).kind).effect);
  }

  Next next(const Context& context) override {
    moments_.set_time(context.now);
    if (options_.traffic.limit) options_.traffic.limit->set_time(context.now);
    Next fault = next_fault(context);
    if (fault.kind != Next::Kind::kPending) return fault;
    if (const int leader = shared_.cluster.leader(aim_.group);
        leader >= 0 && std::exchange(leader_, leader) != leader)
      traffic_.wake();
    Next load = traffic_.next(context);
    load.wake = std::min(load.wake, fault.wake);
    // The runner sleeps until a proposed operation is due, whatever else wants to wake.
    if (load.kind == Next::Kind::kOp && load.op.time > context.now)
      return Next::pending(load.ask_again());
    return load;
  }

  void taken(const Context& context, const Next& next) override {
    owner_of(context, next.worker).taken(context, next);
  }

  void update(const Context& context, Worker worker, const Op& completion) override {
    owner_of(context, worker).update(context, worker, completion);
  }

 private:
  // The indexes of the sequences, followed by those of the single faults.
  static std::vector<size_t> cards(const PacedOptions& options) {
    const bool has_singles = options.single_faults || options.sequences.empty();
    std::vector<size_t> cards(options.sequences.size() + (has_singles ? options.faults.size() : 0));
    std::iota(cards.begin(), cards.end(), 0);
    return cards;
  }

  const PacedFault& fault_of(const PacedGoal& goal) const { return options_.faults[goal.index]; }

  Generator& owner_of(const Context& context, Worker worker) {
    return context.workers->is_client(worker) ? static_cast<Generator&>(traffic_) : *episode_;
  }

  Next next_fault(const Context& context) {
    if (origin_ == kNever) {
      origin_ = context.now;
      shared_.load_end = origin_ + options_.time_limit;
      if (options_.cutoff != kNever) shared_.cutoff = origin_ + options_.cutoff;
      begin("", {.is_global = true}, [this](Steps& s) { lead_in(s); });
    }
    while (episode_) {
      Next next = episode_->next(context);
      if (next.kind != Next::Kind::kDone) return next;
      if (options_.must_wait()) return Next::pending(context.now + milliseconds(20));
      const EpisodeResult result = episode_->result();
      episode_.reset();
      record(result);
      // Another fault could restart a stuck node and so destroy the evidence.
      if (result.recovered) choose(context.now - origin_);
    }
    return context.now < shared_.load_end ? Next::pending(shared_.load_end) : Next::done();
  }

  // A store that seems overloaded is measured again, because it may only have been warming up.
  void lead_in(Steps& s) {
    static constexpr Nanos kMeasuringTime = seconds(2);
    s.hold(options_.lead_in);
    RateLimit* limit = options_.traffic.limit.get();
    if (limit == nullptr) return;
    traffic_.stay_awake(true);
    s.then([this, limit](Steps& next) {
      if (!limit->is_overloaded()) return;
      limit->restart();
      next.hold(kMeasuringTime);
      next.then([this, limit](Steps& last) {
        if (!limit->is_overloaded()) return;
        limit->limit_to_served();
        options_.note_limit(limit->served_rate());
        last.hold(kMeasuringTime);  // for its queue to drain
      });
    });
    s.then([this](Steps&) { traffic_.stay_awake(false); });
  }

  void record(EpisodeResult result) {
    if (name_.empty()) return;  // the lead-in
    if (std::exchange(is_drawn_, false)) generator_.judge(result);
    for (const PacedGoal* goal : std::exchange(attempted_, {})) {
      // A correct store may stall under some shapes, so a card does not depend on being served.
      if (goal->kind == GoalKind::kPartition) result.reached = result.took_effect;
      tallies_[goal->item].add(result.reached);
      result.goals.push_back(goal->item.text());
    }
    ++completed_;
    moments_.attribute_to("");
    moments_.remove_trap();
    result.new_moments = moments_.take_new();
    options_.report(name_, result);
    shared_.spent.insert(result.failed_alone);
    seen_.exercised.merge(result.exercised);
    seen_.noticed.merge(result.noticed);
    seen_.left_majority.merge(result.left_majority);
  }

  // Any further call of an action that runs once needs a new cluster.
  bool is_spent(size_t fault) const {
    const std::string& kind = options_.faults[fault].kind;
    return shared_.spent.contains(kind) && traits_of(shared_.header, kind).runs_once();
  }
  bool is_spent(const FaultPair& pair) const {
    return is_spent(pair.first) || is_spent(pair.second);
  }
  bool all_pairs_are_spent() const {
    const auto& pairs = options_.episodes.pairs;
    return !pairs.empty() &&
           std::ranges::all_of(pairs, [this](const FaultPair& pair) { return is_spent(pair); });
  }

  bool is_open(const PacedGoal& goal, bool is_late) {
    const GoalTally tally = tallies_[goal.item];
    if (tally.attempted >= goal.tries) return false;
    if (!goal.is_single_fault()) {
      if (goal.kind == GoalKind::kPair && is_spent(options_.episodes.pairs[goal.index]))
        return false;
      const GoalNeed urgent = tally.attempted == 0 ? GoalNeed::kRequired : GoalNeed::kEssential;
      return tally.achieved < goal.times && (!is_late || goal.need >= urgent);
    }
    const PacedFault& fault = fault_of(goal);
    if (goal.kind == GoalKind::kLeader) return !shared_.coverage.at(fault.kind).spared().empty();
    if (goal.kind == GoalKind::kEveryNode) return !fault.pattern.is_complete();
    const bool can_differ = fault.pattern.shapes.size() > 1 && fault.pattern.duration == kNever;
    return (tally.attempted == 0 || can_differ) && !is_spent(goal.index) &&
           !seen_.exercised.contains(fault.kind) &&
           (seen_.left_majority.contains(fault.kind) || !seen_.noticed.contains(fault.kind));
  }

  void choose(Nanos elapsed) {
    if (elapsed >= options_.latest) return;
    if (options_.max_faults > 0 && completed_ >= options_.max_faults) return;
    const bool is_late = elapsed >= options_.cutoff;
    std::multimap<int, const PacedGoal*> situations;  // the least attempted first
    std::map<size_t, const PacedGoal*> singles;       // by fault
    for (const PacedGoal& goal : options_.goals) {
      if (!is_open(goal, is_late)) continue;
      if (goal.kind == GoalKind::kAlone && tallies_[goal.item].attempted == 0 &&
          options_.first_alone.contains(fault_of(goal).kind))
        return pursue(goal);
      if (goal.is_single_fault())
        singles.emplace(goal.index, &goal);
      else
        situations.emplace(tallies_[goal.item].attempted, &goal);
    }
    if (!situations.empty()) return pursue(*situations.begin()->second);
    const int64_t owed = std::ssize(singles);
    const Nanos usual =
        completed_ == 0 ? options_.tick * 4 : (elapsed - options_.lead_in) / completed_;
    const bool has_time = elapsed + usual * owed + usual / 2 < options_.time_limit;
    const bool wants_more =
        !is_late && completed_ + (options_.max_faults > 0 ? 0 : owed) < options_.min_faults;
    if ((has_time || wants_more) && !all_pairs_are_spent()) return begin_next();
    if (owed > 0) pursue(*singles.begin()->second);
  }

  void pursue(const PacedGoal& goal) {
    attempted_ = {&goal};
    switch (goal.kind) {
      case GoalKind::kPartition: {
        const PartitionCard& card = options_.partitions[goal.index];
        return begin(card.name, {card.group}, [&card](Steps& s) { deal_partition(card, s); });
      }
      case GoalKind::kSequence:
        return begin_sequence(*options_.sequences[goal.index]);
      case GoalKind::kScript:
      case GoalKind::kPair:
        return begin_drawn(goal.index);
      case GoalKind::kAnyPair:
        return begin_drawn({});
      case GoalKind::kAlone:
        return begin_alone(goal.index, tallies_[goal.item].attempted);
      case GoalKind::kLeader:
        return begin_aimed(fault_of(goal), tallies_[goal.item].attempted);
      case GoalKind::kEveryNode:
        return begin_single(fault_of(goal), shapes_[goal.index].draw());
    }
  }

  const Topology& topology() const { return shared_.cluster.topology(); }

  // Among the groups with replicas. The plan has made sure that the main one fits.
  Aim draw_group(const std::function<bool(const SequenceMeans&)>& fits) {
    std::vector<int> groups{topology().main_group()};
    for (int i = 0; i < topology().group_count(); ++i) {
      const NodeGroup& group = topology()[i];
      if (i != groups[0] && group.type == GroupType::kData && group.size > 1 &&
          fits(options_.means.in(group)))
        groups.push_back(i);
    }
    return {groups[groups.size() == 1 ? 0 : shared_.rng.below(groups.size())]};
  }

  void begin_next() {
    const bool has_cards = options_.single_faults || !options_.sequences.empty();
    if (!options_.episodes.empty() && (!has_cards || completed_ % 2 == 0)) return begin_drawn({});
    const size_t card = deck_.draw(), sequences = options_.sequences.size();
    if (card >= sequences)
      return begin_single(options_.faults[card - sequences], shapes_[card - sequences].draw());
    for (const PacedGoal& goal : options_.goals)
      if (goal.kind == GoalKind::kSequence && goal.index == card) attempted_ = {&goal};
    begin_sequence(*options_.sequences[card]);
  }

  void begin_drawn(std::optional<size_t> wanted) {
    using enum GoalKind;
    const DrawnEpisode drawn = generator_.draw(wanted);
    attempted_.clear();
    for (const PacedGoal& goal : options_.goals)
      if (drawn.index && (goal.kind == kAnyPair || ((goal.kind == kPair || goal.kind == kScript) &&
                                                    goal.index == drawn.index)))
        attempted_.push_back(&goal);
    is_drawn_ = true;
    options_.announce(drawn.name, episodes_to_value({drawn.script}));
    begin(drawn.name, aim_of_script(drawn.script, topology()),
          [this, script = drawn.script](Steps& s) {
            write_script(script, options_.episodes.faults, shared_, s);
          });
  }

  void begin_sequence(const FaultSequence& sequence) {
    const auto allows = [&](const SequenceMeans& means) { return sequence.possible(means); };
    begin(sequence.name, draw_group(allows), [&sequence](Steps& s) {
      if (s.means().has_leader) s.await_leader(s.all_but({}));
      s.then(sequence.write);
    });
  }

  // Clients are surest to notice a fault of the leader, and a majority to survive one of a
  // follower.
  void begin_alone(size_t index, int attempts) {
    const PacedFault& fault = options_.faults[index];
    const bool first = attempts == 0;
    const int main = topology().main_group();
    if (!first && fault.takes_nodes && options_.means.can(fault.kind) &&
        fault.reach.covers(topology()[main])) {
      const NodeGroup& group = topology()[main];
      const int follower =
          std::max(shared_.cluster.leader(main) - group.first, 0) + 1 + attempts % 2;
      return begin_single(fault, shared_.cluster.nodes()[group.first + follower % group.size].name);
    }
    const std::string wanted = first ? "leader" : "one";
    const bool allowed = std::ranges::count(fault.pattern.shapes, wanted) > 0;
    begin_single(fault, allowed ? wanted : shapes_[index].draw());
  }

  // Where no leader is known, a fault of nodes first takes them all, and an orderly restart one at
  // a time. A partition takes a minority at a time, as does a fault that still needs a takeover.
  void begin_aimed(const PacedFault& fault, int attempts) {
    const auto& spared = shared_.coverage.at(fault.kind).spared();
    const int aimed = topology().group_of(Symbol(spared.at(0)));
    const auto strike = [&](const char* shape) {
      begin_single(fault, Aim{aimed, shape}.text(topology()));
    };
    if (shared_.cluster.leader(aimed) >= 0) return strike("leader");
    if (topology().has_groups() &&
        (topology()[aimed].type != GroupType::kData || topology()[aimed].size == 1))
      return strike("one");
    const FaultEffect effect = traits_of(shared_.header, fault.kind).effect;
    if (effect == FaultEffect::kRestart) return begin_single(fault, spared.front());
    if (fault.takes_nodes && (attempts == 0 || !demands_takeover(shared_.header, effect)))
      return strike("all");
    NodeSet group = topology()[aimed].nodes();
    std::erase_if(group, [&](int node) {
      return std::ranges::count(spared, shared_.cluster.nodes()[node].name) == 0;
    });
    begin(fault.kind, {aimed}, [&fault, group](Steps& s) mutable {
      const int tolerated = s.group().votes ? s.minority() : s.group().tolerates;
      group.resize(std::min<size_t>(group.size(), std::max(1, std::min(s.minority(), tolerated))));
      fault.takes_nodes ? s.strike(fault.kind, group) : s.isolate(group);
      s.add(step::Await{step::Condition::kExercised});
    });
  }

  void begin_single(const PacedFault& fault, const std::string& shape) {
    const Aim aim = take_aim(shape, shared_.cluster, fault.reach, shared_.rng);
    begin(fault.kind, aim, [&fault, shape = aim.text(topology())](Steps& s) {
      // A one-time action may be over in milliseconds, so few requests would meet it at the usual
      // rate.
      const bool is_one_time = fault.pattern.duration == Nanos{};
      if (is_one_time) s.load(LoadLevel::kBurst);
      s.add(
          step::Start{fault.kind, Value::object({{Symbol("shape"), Value(shape)}}), !is_one_time});
      if (is_one_time) {
        s.hold(s.tick());
        s.load(LoadLevel::kNormal);
      }
      if (fault.pattern.duration == kNever) return s.add(step::Await{step::Condition::kExercised});
      s.hold(fault.pattern.duration);
      s.stop(fault.kind);
      s.hold(s.tick() * 2);  // a one-shot fault has its effect only now
    });
  }

  void begin(std::string_view name, const Aim& aim, std::function<void(Steps&)> write) {
    aim_ = aim;
    name_ = name;
    episode_ = std::make_unique<Episode>(shared_, aim, std::move(write));
  }

  const PacedOptions options_;
  Traffic traffic_;
  EpisodeContext shared_;
  Deck<size_t> deck_;
  LogMoments moments_;
  EpisodeGenerator generator_;
  bool is_drawn_ = false;                  // the current episode is the generator's
  std::vector<Deck<std::string>> shapes_;  // by fault
  GoalTallies tallies_;
  std::vector<const PacedGoal*> attempted_;  // by the current episode
  EpisodeResult seen_;                       // the kinds of all episodes
  Nanos origin_ = kNever;
  std::unique_ptr<Episode> episode_;
  Aim aim_;
  std::string name_;
  int completed_ = 0;
  int leader_ = -1;
};

}  // namespace

Gen paced_schedule(const Cluster& cluster, PacedOptions options, Rng rng, Gen load) {
  return std::make_unique<PacedSchedule>(cluster, std::move(options), rng, std::move(load));
}

}  // namespace assay
