#include "nemesis/schedule/episode_generator.h"

#include <algorithm>
#include <numeric>

#include "checkers/history/claimed.h"
#include "checkers/history/episode_lines.h"
#include "checkers/history/stalls.h"
#include "nemesis/schedule/log_moments.h"
#include "nemesis/schedule/node_roles.h"
#include "nemesis/schedule/script_steps.h"

namespace assay {
namespace {

constexpr int kFewWrites = 20;
constexpr int64_t kHighRate =
    2000;  // then a follower can miss more than any store keeps in its log

// When the second fault meets the first.
enum class Overlap : uint8_t { kStarting, kInForce, kLostReplies, kRecovering, kFinished };

// Otherwise the user or the description has chosen its victims.
bool takes_any_node(const EpisodeFault& fault) {
  return fault.can_be_aimed() && std::ranges::count(fault.shapes, "one") > 0;
}

// Of one episode.
class EpisodeWriter {
 public:
  EpisodeWriter(const EpisodePlan& plan, const FaultPair& pair, const EpisodeContext& shared,
                int64_t rate, FairChoices& choices, PairState state)
      : plan_(plan),
        a_(plan.faults[pair.first]),
        b_(plan.faults[pair.second]),
        shared_(shared),
        rate_(rate),
        choices_(choices),
        state_(state) {}

  // Whether the first fault has to run alone, to show how long it takes and what is logged.
  bool needs_rehearsal() const {
    return !a_.only_meets && !a_.nemesis->traits().runs_once() &&
           !shared_.moments->has_watched(cause()) &&
           (overlap_ == Overlap::kStarting || overlap_ == Overlap::kRecovering);
  }

  EpisodeScript rehearsal() {
    first_.async = false;
    // First the lines of the episode before have to pass.
    const EpisodeStep rest{.verb = kAwaitTime, .span = shared_.tick};
    // A second success shows that it can be repeated, so that it must also work after a fault.
    if (const auto action = a_.nemesis->traits().action;
        action && !action->once.has_value() && !action->rebuilds)
      return {rest,           {kBurst}, first_, {kNormalLoad}, rest, {kEnd, first_.fault},
              {kAwaitServed}, first_,   rest};
    if (!a_.nemesis->lasts()) return {rest, {kBurst}, first_, {kNormalLoad}, rest};
    if (overlap_ == Overlap::kStarting) return {rest, first_};
    return {first_, {kAwaitServed}, fall_behind(), {kEnd, first_.fault}};
  }

  EpisodeScript write() {
    if (a_.effect() == FaultEffect::kThreadStall) return under_stalls();
    if (overlap_ == Overlap::kFinished) return power_loss_afterwards();
    if (const EpisodeFault* slow = third(&FaultTraits::only_slows);
        slow != nullptr && choices_.chance("background", 1, 5))
      script_.push_back(begin(*slow, in_group(NodeRole::kOne)));
    const bool reads_apart = begin_first();
    const EpisodeStep second = second_step();
    script_.push_back(second);
    if (overlap_ == Overlap::kStarting) script_.push_back({kNormalLoad});
    if (!reads_apart && !second.node.empty() && shared_.means.has_probes &&
        choices_.chance("reads", 1, 2))
      script_.push_back({.verb = kReads, .node = second.node});
    // The retry of a request must come while its client still waits.
    script_.push_back(
        overlap_ == Overlap::kLostReplies
            ? EpisodeStep{.verb = kAwaitTime, .span = shared_.tick + up_to(shared_.tick)}
            : EpisodeStep{kAwaitServed});
    heal();
    if (!second.node.empty()) follow_up(second.node);
    return script_;
  }

 private:
  using enum StepVerb;

  const Topology& topology() const { return shared_.cluster.topology(); }
  std::string in_group(NodeRole role) const { return selector_text(role, group_.name); }
  std::string about_first(const char* question) const { return a_.kind() + " " + question; }
  Nanos up_to(Nanos span) const { return milliseconds(choices_.rng().between(0, to_ms(span))); }
  std::string cause() const {
    return cause_of_lines(first_, overlap_ == Overlap::kRecovering ? kEnd : kBegin);
  }

  // One with data, if the fault reaches any.
  const NodeGroup& group_for(const EpisodeFault& fault) const {
    if (const auto due =
            fault.reach.in_turn ? group_in_turn(shared_.cluster, fault.reach) : std::nullopt)
      return topology()[*due];
    std::vector<const NodeGroup*> groups;
    for (const bool any : {false, true})
      for (const NodeGroup& group : topology().groups())
        if (fault.reach.covers(group) && (any ? groups.empty() : group.type == GroupType::kData))
          groups.push_back(&group);
    return *choices_.among(fault.kind() + " group", groups);
  }

  // Null if clients reach the episode's group themselves.
  const NodeGroup* routers() const {
    const auto found = std::ranges::find_if(topology().groups(), &NodeGroup::clients);
    return group_.clients || found == topology().groups().end() ? nullptr : &*found;
  }

  Overlap choose_overlap() const {
    using enum Overlap;
    if (a_.traits().is_procedure() && b_.effect() == FaultEffect::kPowerLoss &&
        b_.traits().crashes() &&
        (state_ == PairState::kUntried || choices_.chance(about_first("finishes"), 1, 3)))
      return kFinished;
    if (!a_.nemesis->lasts()) return kStarting;
    if (plain_) return a_.traits().leaves_behind() ? kRecovering : kInForce;
    // A slow store may have time for no second attempt.
    if (state_ == PairState::kUntried && a_.traits().is_procedure() &&
        (b_.traits().crashes() || b_.traits().cuts_off()))
      return kStarting;
    std::vector<Overlap> overlaps;
    if (a_.traits().is_procedure()) overlaps.push_back(kStarting);
    if (a_.traits().leaves_behind())
      overlaps.insert(overlaps.end(), rate_ >= kHighRate ? 6 : 1, kRecovering);
    if (a_.strikes_links() && takes_any_node(a_) && routers() != nullptr)
      overlaps.insert(overlaps.end(), b_.nemesis->lasts() ? 2 : 4, kLostReplies);
    if (group_.size > 1 || overlaps.empty()) overlaps.push_back(kInForce);
    return choices_.among(about_first("overlap"), overlaps);
  }

  EpisodeStep begin(const EpisodeFault& fault, const std::string& node) const {
    EpisodeStep step{.fault = fault.kind(), .async = fault.traits().is_procedure()};
    if (takes_any_node(fault)) {
      step.node = node;
    } else {
      step.shape = choices_.among(step.fault + " shape", fault.shapes);
      // Or it would draw a group of its own.
      if (!fault.can_be_aimed() && !fault.reach.in_turn && fault.reach.covers(group_) &&
          step.shape.find('.') == std::string::npos)
        step.shape = Aim{topology().group_of(group_.first), step.shape}.text(topology());
    }
    // The usual options have runs of their own.
    if (!plain_ && !fault.variants.empty() && choices_.chance(step.fault + " varies", 3, 4))
      step.set = choices_.among(step.fault + " variant", fault.variants);
    return step;
  }

  bool elects() const {
    return shared_.means.in(group_).has_leader && group_.size >= 3 &&
           claimed::failover(shared_.header.raw);
  }

  // Without a failover, only the primary's actions matter to clients.
  bool only_leader_acts() const {
    return topology().has_groups() || !claimed::failover(shared_.header.raw);
  }

  // A follower falls behind without an outage, and a leader's faults disturb the most.
  EpisodeStep first_step() const {
    if (overlap_ == Overlap::kFinished) return begin(a_, in_group(NodeRole::kLeader));
    NodeRole role = NodeRole::kFollower;
    if (overlap_ == Overlap::kStarting ? only_leader_acts() || a_.nemesis->lasts() ||
                                             choices_.chance(about_first("leads"), 1, 2)
                                       : overlap_ != Overlap::kRecovering && !plain_ &&
                                             choices_.chance(about_first("leads"), 4, 5))
      role = NodeRole::kLeader;
    EpisodeStep step = begin(a_, in_group(role));
    step.async = overlap_ == Overlap::kStarting;
    // Later steps must find its victim, so a chosen role is resolved as the episode begins.
    if (a_.nemesis->takes_nodes() && (step.shape == "leader" || step.shape == "follower"))
      step.shape = Aim{topology().group_of(group_.first), step.shape}.text(topology());
    if (a_.nemesis->takes_nodes() && group_of_selector(step.shape, topology()))
      step.node = std::exchange(step.shape, "");
    if (overlap_ == Overlap::kLostReplies) {
      step.node.clear();
      step.from = selector_text(NodeRole::kLeaders);
      step.to = topology().nodes()[choices_.among("router", routers()->nodes())].text();
    }
    return step;
  }

  // Rare code runs as another fault begins and as the store recovers from it, on any node. At times
  // that fault waits for a stall instead, so that it strikes in the middle of such code.
  EpisodeScript under_stalls() {
    using enum NodeRole;
    EpisodeStep stalls = begin(a_, selector_text(kAll));
    const bool interrupts = state_ == PairState::kTried && b_.traits().leaves_behind() &&
                            !b_.traits().is_procedure() && takes_any_node(b_) &&
                            choices_.chance("interrupts a stall", 1, 3);
    stalls.set = interrupts && !a_.variants.empty() ? a_.variants.front() : FaultSettings();
    const NodeRole role =
        choices_.chance(b_.kind() + " leads under stalls", 3, 4) ? kLeader : kFollower;
    EpisodeStep second =
        begin(b_, interrupts ? selector_text(kLogger) : selector_text(role, group_for(b_).name));
    second.async = false;
    if (interrupts) {
      second.log = kRareStallWords;
      second.span = shared_.tick * 6;
    }
    script_ = {stalls};
    const bool reads_apart = b_.traits().leaves_behind() &&
                             b_.traits().durability == DurabilityNeeded::kNone &&
                             set_router_apart();
    // What a race has written to disk is served only once no node has a good copy in memory.
    if (!interrupts && b_.traits().crashes() && !second.node.empty() &&
        choices_.chance("all crash", 1, 2)) {
      script_.push_back({kAwaitServed});
      second.node = selector_text(kAll, group_for(b_).name);
    }
    script_.push_back(second);
    if (!reads_apart && !second.node.empty() && shared_.means.has_probes &&
        choices_.chance("reads", 1, 2))
      script_.push_back({.verb = kReads, .node = second.node});
    script_.insert(script_.end(), {{kAwaitServed}, {kEnd, second.fault}});
    if (b_.nemesis->lasts()) script_.push_back({kAwaitServed});
    return script_;
  }

  // A procedure may leave files unsynced, or reopen a log without syncing from then on. One good
  // copy would hide that, so every node goes through it, and all lose power after more writes.
  EpisodeScript power_loss_afterwards() {
    // A membership change, a rebuild or a custom fault may destroy a copy, and must not reach them
    // all.
    const FaultTraits traits = a_.nemesis->traits();
    const bool on_each =
        takes_any_node(a_) &&
        (a_.effect() == FaultEffect::kRestart ||
         (traits.action && !traits.rebuilds() && !traits.runs_once() && !only_leader_acts()));
    first_.async = false;
    for (int i = 0; i < (on_each ? group_.size : 1); ++i) {
      if (on_each) first_.node = topology().nodes()[group_.first + i].text();
      script_.insert(script_.end(), {first_, {kEnd, first_.fault}, {kAwaitServed}});
    }
    const std::string all = selector_text(NodeRole::kAll);
    script_.insert(script_.end(),
                   {{.verb = kAwaitWrites, .count = kFewWrites},
                    begin(b_, std::ranges::count(b_.shapes, all) > 0 ? all : first_victim()),
                    {kEnd, b_.kind()}});
    return script_;
  }

  // No write succeeds without the only node.
  EpisodeStep fall_behind() const {
    if (!group_.works_with(group_.size - 1)) return {.verb = kAwaitTime, .span = shared_.tick};
    if (a_.only_meets) return {.verb = kAwaitWrites, .count = kFewWrites};
    return {.verb = kAwaitWrites, .count = rate_ >= kHighRate ? kBeyondAnyLog : kFarBehind};
  }

  // A router leaves a deposed leader at its first failed write, so at times one only reads. Returns
  // whether it does.
  bool set_router_apart() {
    if (!shared_.means.has_probes || routers() == nullptr || routers()->size == 1 ||
        !choices_.chance("apart", 3, 4))
      return false;
    script_.push_back({.verb = kOnlyReads, .node = selector_text(NodeRole::kOne, routers()->name)});
    return true;
  }

  bool begin_first() {
    const bool reads_apart = overlap_ == Overlap::kInForce && set_router_apart();
    if (overlap_ == Overlap::kStarting) script_.push_back({kBurst});
    script_.push_back(first_);
    if (overlap_ != Overlap::kRecovering) return reads_apart;
    script_.push_back(fall_behind());
    script_.push_back({.verb = kEnd, .fault = first_.fault, .async = true});
    return false;
  }

  std::string first_victim() const {
    return first_.node.empty() ? in_group(NodeRole::kLeader) : first_.node;
  }
  bool first_victim_is_gone() const {
    return overlap_ == Overlap::kInForce && (a_.traits().stops() || a_.traits().is_erratic());
  }

  // No rehearsal can measure an action that runs once, so each call gets twice as long as the one
  // before.
  EpisodeStep later_than_before() const {
    const auto failures = shared_.failures.find(first_.fault);
    const Nanos least =
        milliseconds(20 << std::min(failures == shared_.failures.end() ? 0 : failures->second,
                                    kInterruptionsMax));
    EpisodeStep step = begin(b_, first_victim());
    step.after = least + up_to(least / 2);
    return step;
  }

  // While a fault is in force, its lines have passed by the time that it is verified.
  EpisodeStep second_step() {
    if (a_.nemesis->traits().runs_once() && b_.reach.covers(group_)) return later_than_before();
    std::optional<LogMoment> line;
    if (overlap_ == Overlap::kStarting || overlap_ == Overlap::kRecovering)
      if (!plain_ && choices_.chance(about_first("logs"), 3, 4))
        line = shared_.moments->choose(cause(), choices_.rng(),
                                       b_.nemesis->lasts() ? Nanos{} : shared_.tick / 2);
    EpisodeStep step = begin(b_, second_victim(line));
    if (line) {
      step.log = line->pattern;
      if (line->loggers == Loggers::kVictim) step.by = first_victim();
      if (line->loggers == Loggers::kLeaders) step.by = selector_text(NodeRole::kLeaders);
      if (line->delay != kNever)
        step.span = milliseconds(to_ms(line->delay * 2 + shared_.tick * 2));
    } else if (overlap_ == Overlap::kStarting) {
      const auto took = shared_.durations.find(first_.fault);
      step.after = up_to(took == shared_.durations.end() ? shared_.tick / 4 : took->second);
    } else if (overlap_ != Overlap::kLostReplies) {
      step.after = up_to(shared_.tick / choices_.among("haste", std::vector{2, 50}));
    }
    return step;
  }

  // May add the wait for an election.
  std::string second_victim(const std::optional<LogMoment>& line) {
    using enum NodeRole;
    const bool at_line = line.has_value();
    if (!b_.reach.covers(group_)) return selector_text(kLeader, group_for(b_).name);
    if (overlap_ == Overlap::kInForce) {
      const bool is_cut_off =
          plain_ || (a_.traits().leaves_behind() && choices_.chance("spares the outcast", 2, 3));
      if (!first_victim_is_gone() && !is_cut_off) return first_victim();
      if (first_victim() != in_group(kLeader)) return in_group(kLeader);
      if (!elects() || !a_.traits().leaves_behind() || first_.node.empty())
        return in_group(kFollower);
      script_.push_back({.verb = kAwaitElection, .node = in_group(kLeader)});
      return in_group(kElected);
    }
    // Which groups an action involves is not known, so their leaders are struck together.
    const std::string leader =
        topology().has_groups() && b_.nemesis->lasts() && !a_.nemesis->lasts()
            ? selector_text(kLeaders)
            : in_group(kLeader);
    std::string nearest = at_line ? selector_text(kLogger) : first_victim();
    // A line may not come up again, so its first use does not spare the node that logged.
    if (line && (!b_.nemesis->lasts() || (line->is_new && line->loggers != Loggers::kLeaders)))
      return nearest;
    // A fault that chooses its own victim may have taken the leader.
    if (!a_.can_be_aimed()) return at_line ? nearest : in_group(kFollower);
    std::vector<std::string> involved{nearest, leader};
    if (overlap_ == Overlap::kRecovering) involved.insert(involved.end(), 2, nearest);
    if (!at_line && overlap_ == Overlap::kStarting)
      involved.push_back(routers() != nullptr ? selector_text(kOne, routers()->name)
                                              : in_group(kFollower));
    return choices_.among(about_first("involves"), involved);
  }

  // What may keep a node from starting ends first, and what may wait for the others last.
  void heal() {
    EpisodeScript open;
    for (const EpisodeStep& step : script_)
      if (step.verb == kBegin && (step.fault != first_.fault || overlap_ != Overlap::kRecovering))
        open.push_back(step);
    choices_.rng().shuffle(open);
    std::ranges::stable_sort(open, {}, [this](const EpisodeStep& step) {
      const EpisodeFault& fault = *std::ranges::find(plan_.faults, step.fault, &EpisodeFault::kind);
      const bool may_wait = !fault.nemesis->lasts() || fault.traits().changes_members();
      return std::pair(step.async && may_wait, !fault.traits().is_erratic());
    });
    for (const EpisodeStep& step : open)
      script_.push_back({.verb = kEnd, .fault = step.fault, .async = true});
  }

  // Damage on disk stays hidden while the process lives.
  void follow_up(const std::string& node) {
    const EpisodeFault* another = third(&FaultTraits::leaves_behind);
    const auto crash =
        std::ranges::find_if(plan_.faults, &FaultTraits::crashes, &EpisodeFault::traits);
    const bool changed_files = !b_.nemesis->lasts() && overlap_ == Overlap::kRecovering;
    if (crash != plan_.faults.end() && !b_.traits().crashes() &&
        (changed_files || choices_.chance("restart", 1, 4))) {
      script_.insert(script_.end(),
                     {{kAwaitAnswers}, {kAwaitServed}, begin(*crash, node), {kEnd, crash->kind()}});
    } else if (another != nullptr && !a_.traits().is_erratic() && !b_.traits().is_erratic() &&
               choices_.chance("third", 1, 5)) {
      script_.push_back(begin(*another, node));
      script_.back().after = up_to(shared_.tick);
    }
  }

  const EpisodeFault* third(bool (FaultTraits::*suits)() const) const {
    std::vector<const EpisodeFault*> faults;
    for (const EpisodeFault& fault : plan_.faults)
      if ((fault.traits().*suits)() && fault.reach.covers(group_) && takes_any_node(fault) &&
          may_meet(fault, a_) && may_meet(fault, b_))
        faults.push_back(&fault);
    return faults.empty() || plain_ ? nullptr : faults[choices_.rng().below(faults.size())];
  }

  const EpisodePlan& plan_;
  const EpisodeFault &a_, &b_;
  const EpisodeContext& shared_;
  const int64_t rate_;
  FairChoices& choices_;
  const PairState state_;
  // Without the extras that may keep a fault from taking effect.
  const bool plain_ = state_ == PairState::kMissedOnce;
  const NodeGroup& group_ = group_for(a_);
  const Overlap overlap_ = choose_overlap();
  EpisodeStep first_ = first_step();
  EpisodeScript script_;
};

}  // namespace

size_t FairChoices::below(const std::string& question, size_t count) {
  std::vector<size_t> all(count);
  std::iota(all.begin(), all.end(), 0);
  return decks_.try_emplace({question, count}, all, Rng(rng_.next())).first->second.draw();
}

EpisodeGenerator::EpisodeGenerator(const EpisodePlan& plan, const EpisodeContext& shared,
                                   int64_t rate, Rng rng)
    : plan_(plan), shared_(shared), rate_(rate), choices_(rng), states_(plan.pairs.size()) {
  for (const FaultPair& pair : plan.pairs)
    costs_.push_back(plan.faults[pair.first].only_meets +
                     (std::ranges::count(plan.covered, plan.name_of(pair)) > 0));
}

size_t EpisodeGenerator::choose_pair() {
  std::vector<size_t> order(costs_.size());
  std::iota(order.begin(), order.end(), 0);
  choices_.rng().shuffle(order);
  return std::ranges::min(order, {}, [this](size_t pair) { return costs_[pair]; });
}

DrawnEpisode EpisodeGenerator::draw(std::optional<size_t> wanted) {
  if (!plan_.scripts.empty()) {
    const size_t index = wanted.value_or(scripts_run_++ % plan_.scripts.size());
    return {kScriptedEpisode, plan_.scripts[index], index};
  }
  if (!rehearses_) pair_ = wanted ? *wanted : choose_pair();
  const FaultPair& pair = plan_.pairs[pair_];
  FairChoices choices = choices_;
  EpisodeWriter writer(plan_, pair, shared_, rate_, choices, states_[pair_]);
  // A rehearsal uses up no choice, so the episode that it prepares comes next.
  rehearses_ = !rehearses_ && writer.needs_rehearsal();
  if (rehearses_) return {plan_.faults[pair.first].kind(), writer.rehearsal()};
  DrawnEpisode drawn{plan_.name_of(pair), writer.write(), pair_};
  choices_ = choices;
  return drawn;
}

// An action has many moments to be interrupted at, and behind routers many replies to lose, so
// those pairs come again sooner.
void EpisodeGenerator::note_result(bool reached) {
  if (rehearses_ || costs_.empty()) return;
  const EpisodeFault& first = plan_.faults[plan_.pairs[pair_].first];
  const EpisodeFault& second = plan_.faults[plan_.pairs[pair_].second];
  const bool is_varied =
      !first.nemesis->lasts() || (!second.nemesis->lasts() && first.strikes_links() &&
                                  shared_.cluster.topology().has_groups());
  PairState& state = states_[pair_];
  const bool is_first_miss = !reached && state == PairState::kUntried;
  costs_[pair_] += is_first_miss ? 2 : is_varied ? 4 : 16;
  state = is_first_miss ? PairState::kMissedOnce : PairState::kTried;
}

}  // namespace assay
