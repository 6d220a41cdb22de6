#include "nemesis/schedule/paced_schedule.h"

#include <algorithm>

#include "checkers/history/fault_traits.h"
#include "nemesis/schedule/episode_generator.h"
#include "nemesis/schedule/log_moments.h"
#include "nemesis/schedule/script_steps.h"
#include "workloads/gen/deck.h"

namespace assay {
namespace {

// Of a kind that clients do not notice, such as a skewed clock.
constexpr int kOwedTriesMax = 3;
constexpr int kDealTriesMax = 3;  // of a partition that does not take effect
constexpr int kAimsMax = 5;       // at the leader; up to four minorities cover a cluster
constexpr int kOwedDrawsMax = 6;  // each attempt may need a rehearsal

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
    shared_.header.raw = options_.header;
    for (const NodeInfo& node : cluster.nodes()) shared_.header.nodes.push_back(node.name);
    for (const PacedFault& fault : options_.faults) {
      if (fault.must_hit_leader)
        shared_.coverage.try_emplace(fault.kind, shared_.header,
                                     traits_of(shared_.header, fault.kind).effect);
      shared_.lanes[fault.kind] = fault.lane;
      if (fault.silent) shared_.silent_kinds.insert(fault.kind);
      kinds_.push_back({&fault, {fault.pattern.shapes, rng.stream(fault.kind)}});
      kinds_.back().aims_left *= topology().group_count();
      kinds_.back().is_partner = options_.episodes.partners.contains(fault.kind);
    }
    for (const PartitionCard& card : options_.partitions) undealt_.push_back({&card});
    rng.stream("partitions").shuffle(undealt_);
  }

  Next next(const Context& context) override {
    moments_.set_time(context.now);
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
    if (draws_owed_ > 0 && !context.workers->is_client(worker) &&
        options_.episodes.partners.contains(started_fault(completion.f)) &&
        completion.value.bool_or("installed", false))
      draws_owed_ = 0;
    owner_of(context, worker).update(context, worker, completion);
  }

 private:
  struct Card {
    const FaultSequence* sequence = nullptr;  // nullptr: a single fault
    size_t kind = 0;
  };
  struct Undealt {
    const PartitionCard* card;
    int tries = 0;
  };
  struct FaultKind {
    const PacedFault* fault;
    Deck<std::string> shapes;
    int tries_owed = kOwedTriesMax;  // 0 once it has been exercised
    int begun = 0;
    bool noticed = false;  // as in EpisodeResult, by any episode
    bool left_majority = false;
    int aims_left = fault->must_hit_leader ? kAimsMax : 0;  // 0 once it has hit the leader
    bool is_partner = false;                                // as in EpisodePlan

    bool untested() const { return tries_owed > 0 && (left_majority || !noticed); }
    int owed() const {
      if (is_partner) return 0;
      return std::max(untested() || aims_left > 0 ? 1 : 0,
                      fault->pattern.is_complete() ? 0 : fault->pattern.count_min - begun);
    }
  };

  static std::vector<Card> cards(const PacedOptions& options) {
    std::vector<Card> cards;
    cards.reserve(options.sequences.size() + options.faults.size());
    for (const FaultSequence* sequence : options.sequences) cards.push_back({sequence});
    if (options.single_faults || cards.empty())
      for (size_t kind = 0; kind < options.faults.size(); ++kind) cards.push_back({nullptr, kind});
    return cards;
  }

  Generator& owner_of(const Context& context, Worker worker) {
    return context.workers->is_client(worker) ? static_cast<Generator&>(traffic_) : *episode_;
  }

  Next next_fault(const Context& context) {
    if (origin_ == kNever) {
      origin_ = context.now;
      shared_.load_end = origin_ + options_.time_limit;
      if (options_.cutoff != kNever) shared_.cutoff = origin_ + options_.cutoff;
      begin("", {.is_global = true}, [this](Steps& s) { s.hold(options_.lead_in); });
    }
    while (episode_) {
      Next next = episode_->next(context);
      if (next.kind != Next::Kind::kDone) return next;
      const EpisodeResult result = episode_->result();
      episode_.reset();
      record(result);
      // Another fault could restart a stuck node and so destroy the evidence.
      if (result.recovered) choose(context.now - origin_);
    }
    return context.now < shared_.load_end ? Next::pending(shared_.load_end) : Next::done();
  }

  void record(EpisodeResult result) {
    if (name_.empty()) return;  // the lead-in
    if (!undealt_.empty()) {
      // A correct store may stall under some shapes, so a card does not depend on being served.
      result.reached = result.took_effect;
      if (result.reached || ++undealt_.back().tries == kDealTriesMax) undealt_.pop_back();
    }
    ++completed_;
    if (std::exchange(is_drawn_, false)) generator_.note_result(result.reached);
    moments_.attribute_to("");
    moments_.remove_trap();
    result.new_moments = moments_.take_new();
    options_.report(name_, result);
    for (FaultKind& kind : kinds_) {
      if (result.failed_alone == kind.fault->kind) shared_.spent.insert(result.failed_alone);
      if (result.exercised.contains(kind.fault->kind)) kind.tries_owed = 0;
      if (shared_.spent.contains(kind.fault->kind) &&
          traits_of(shared_.header, kind.fault->kind).runs_once())
        kind.tries_owed = kind.aims_left = 0;
      kind.noticed |= result.noticed.contains(kind.fault->kind);
      kind.left_majority |= result.left_majority.contains(kind.fault->kind);
      if (kind.aims_left > 0 && shared_.coverage.at(kind.fault->kind).spared().empty())
        kind.aims_left = 0;
    }
  }

  void choose(Nanos elapsed) {
    if (elapsed >= options_.latest) return;
    if (options_.max_faults > 0 && completed_ >= options_.max_faults) return;
    const int min_faults = elapsed < options_.cutoff ? options_.min_faults : 0;
    if (elapsed >= options_.cutoff) undealt_.clear();
    if (!undealt_.empty()) {
      const PartitionCard& card = *undealt_.back().card;
      return begin(card.name, {card.group}, [&card](Steps& s) { deal_partition(card, s); });
    }
    // Testing each kind first could leave no room for the chosen sequences.
    if (options_.max_faults > 0 && completed_ < min_faults) return begin_next();
    const auto is_owed = [](const FaultKind& kind) { return kind.owed() > 0; };
    int64_t owed = 0;
    for (const FaultKind& kind : kinds_) owed += kind.owed();
    const Nanos usual =
        completed_ == 0 ? options_.tick * 4 : (elapsed - options_.lead_in) / completed_;
    const bool has_time = elapsed + usual * owed + usual / 2 < options_.time_limit;
    if ((has_time || completed_ + owed < min_faults || interrupts_again()) &&
        !all_pairs_are_spent())
      return begin_next();
    if (owed > 0) return begin_owed(*std::ranges::find_if(kinds_, is_owed));
    if (draws_owed_ == 0) return;
    --draws_owed_;
    begin_drawn();
  }

  bool interrupts_again() const {
    const auto is_unfinished = [this](const FaultPair& pair) {
      const EpisodeFault& first = options_.episodes.faults[pair.first];
      return first.nemesis->traits().runs_once() && !shared_.spent.contains(first.kind());
    };
    return completed_ < kInterruptionsMax &&
           std::ranges::any_of(options_.episodes.pairs, is_unfinished);
  }

  // Any further episode of an action that runs once needs a new cluster.
  bool all_pairs_are_spent() const {
    const EpisodePlan& plan = options_.episodes;
    const auto is_spent = [&](size_t fault) {
      return plan.faults[fault].nemesis->traits().runs_once() &&
             shared_.spent.contains(plan.faults[fault].kind());
    };
    return !plan.pairs.empty() && std::ranges::all_of(plan.pairs, [&](const FaultPair& pair) {
      return is_spent(pair.first) || is_spent(pair.second);
    });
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
    if (options_.episodes.empty() || (has_cards && completed_ % 2 == 1))
      return begin_card(deck_.draw());
    begin_drawn();
  }

  void begin_drawn() {
    const DrawnEpisode drawn = generator_.draw();
    is_drawn_ = true;
    options_.announce(drawn.name, episodes_to_value({drawn.script}));
    begin(drawn.name, aim_of_script(drawn.script, topology()),
          [this, script = drawn.script](Steps& s) {
            write_script(script, options_.episodes.faults, shared_, s);
          });
  }

  void begin_card(const Card& card) {
    if (card.sequence == nullptr)
      return begin_single(kinds_[card.kind], kinds_[card.kind].shapes.draw());
    const auto allows = [&](const SequenceMeans& means) { return card.sequence->possible(means); };
    begin(card.sequence->name, draw_group(allows), [sequence = card.sequence](Steps& s) {
      if (s.means().has_leader) s.await_leader(s.all_but({}));
      s.then(sequence->write);
    });
  }

  // Clients are surest to notice a fault of the leader, and a majority to survive one of a
  // follower.
  void begin_owed(FaultKind& kind) {
    if (!kind.untested() && kind.aims_left > 0) return begin_aimed(kind);
    if (kind.tries_owed == 0) return begin_single(kind, kind.shapes.draw());
    const PacedFault& fault = *kind.fault;
    const bool first = kind.tries_owed-- == kOwedTriesMax;
    if (fault.pattern.shapes.size() == 1 || fault.pattern.duration != kNever) kind.tries_owed = 0;
    const int main = topology().main_group();
    if (!first && fault.takes_nodes && options_.means.can(fault.kind) &&
        fault.reach.covers(topology()[main])) {
      const NodeGroup& group = topology()[main];
      const int follower =
          std::max(shared_.cluster.leader(main) - group.first, 0) + 1 + kind.tries_owed;
      return begin_single(kind, shared_.cluster.nodes()[group.first + follower % group.size].name);
    }
    const std::string wanted = first ? "leader" : "one";
    const bool allowed = std::ranges::count(fault.pattern.shapes, wanted) > 0;
    begin_single(kind, allowed ? wanted : kind.shapes.draw());
  }

  // Where no leader is known, a partition takes the nodes a minority at a time, and an orderly
  // restart one at a time.
  void begin_aimed(FaultKind& kind) {
    --kind.aims_left;
    const auto& spared = shared_.coverage.at(kind.fault->kind).spared();
    const int aimed = topology().group_of(Symbol(spared.at(0)));
    const auto strike = [&](const char* shape) {
      begin_single(kind, Aim{aimed, shape}.text(topology()));
    };
    if (shared_.cluster.leader(aimed) >= 0) return strike("leader");
    if (topology().has_groups() &&
        (topology()[aimed].type != GroupType::kData || topology()[aimed].size == 1))
      return strike("one");
    if (traits_of(shared_.header, kind.fault->kind).effect == FaultEffect::kRestart)
      return begin_single(kind, spared.front());
    if (kind.fault->takes_nodes) return strike("all");
    NodeSet group = topology()[aimed].nodes();
    std::erase_if(group, [&](int node) {
      return std::ranges::count(spared, shared_.cluster.nodes()[node].name) == 0;
    });
    begin(kind.fault->kind, {aimed}, [group](Steps& s) mutable {
      group.resize(std::min<size_t>(group.size(), std::max(1, s.minority())));
      s.isolate(group);
      s.add(step::Await{step::Condition::kExercised});
    });
  }

  void begin_single(FaultKind& kind, const std::string& shape) {
    const PacedFault& fault = *kind.fault;
    ++kind.begun;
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
  Deck<Card> deck_;
  LogMoments moments_;
  EpisodeGenerator generator_;
  bool is_drawn_ = false;  // the current episode is the generator's
  // Until a partner has been injected, without which the run is vacuous.
  int draws_owed_ = options_.episodes.partners.empty() ? 0 : kOwedDrawsMax;
  std::vector<FaultKind> kinds_;
  std::vector<Undealt> undealt_;  // the last one is next, or is being dealt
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
