#include "harness/plan/goals.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/plan/episodes.h"
#include "harness/plan/items.h"
#include "harness/plan/plan.h"
#include "nemesis/schedule/episode_generator.h"
#include "nemesis/selection.h"
#include "results/assessment/obligations.h"

namespace assay {
namespace {

constexpr int kSituationTries = 2, kFaultTries = 3, kAimsIntoAction = 3;
constexpr int kAimsPerGroup = 7;  // all nodes at once, up to four minorities, and second chances

void add_situation_goals(const Plan& plan, std::vector<PacedGoal>& goals) {
  using enum GoalNeed;
  const Pacing& pacing = *plan.pacing;
  const auto add = [&](GoalKind kind, size_t index, std::string_view name, GoalNeed need,
                       int tries = kSituationTries, int times = 1) {
    goals.push_back({{{ItemKind::kSituation, std::string(name)}, tries, need, times}, kind, index});
  };
  for (size_t i = 0; i < pacing.partitions.size(); ++i) {
    const PartitionCard& card = pacing.partitions[i];
    add(GoalKind::kPartition, i, card.name,
        plan.spec.overtime && !card.tests_claim ? kIfTime : kRequired, kFaultTries);
  }
  for (size_t i = 0; plan.spec.sequences && i < pacing.sequences.size(); ++i)
    add(GoalKind::kSequence, i, pacing.sequences[i]->name, kRequired);
  const EpisodePlan& episodes = pacing.episodes;
  for (size_t i = 0; i < episodes.pairs.size(); ++i) {
    const FaultPair& pair = episodes.pairs[i];
    const auto runs_once = [&](size_t fault) {
      return episodes.faults[fault].traits().runs_once();
    };
    // Such an action may complete in any episode, and leave nothing for the other pairs.
    const bool may_be_spent =
        (runs_once(pair.first) || runs_once(pair.second)) && episodes.pairs.size() > 1;
    if (runs_once(pair.first))
      add(GoalKind::kPair, i, episodes.name_of(pair), may_be_spent ? kIfTime : kRequired,
          kInterruptionsMax, kInterruptionsMax);
    else if (pair.is_named && !may_be_spent)
      add(GoalKind::kPair, i, episodes.name_of(pair), kRequired,
          episodes.faults[pair.first].traits().action ? kAimsIntoAction : kSituationTries);
  }
  plan.rng().stream("goals").shuffle(goals);
  // A pair that begins with a rehearsal goes first, because that shows what works undisturbed.
  std::ranges::stable_sort(goals, {}, [&](const PacedGoal& goal) {
    return std::pair(goal.kind, goal.kind == GoalKind::kPair &&
                                    episodes.faults[episodes.pairs[goal.index].first].only_meets);
  });
  for (size_t i = 0; i < episodes.scripts.size(); ++i)
    add(GoalKind::kScript, i, fmt::format("scenario {} of the script", i + 1), kEssential);
  const auto given = plan.spec.thresholds.find("pairs_reached");
  const bool may_miss = given != plan.spec.thresholds.end() && given->second == 0;
  if (!episodes.pairs.empty())
    add(GoalKind::kAnyPair, 0, "any combination of faults", may_miss ? kRequired : kEssential,
        2 * kSituationTries);
}

// A certificate counts a required fault only once it has hit the leader. Named sequences choose
// their own victims.
bool must_hit_leader(const Plan& plan, const Nemesis& nemesis) {
  const auto is_it = [&](FaultEffect effect) { return &standard_nemesis(effect) == &nemesis; };
  return (std::ranges::any_of(kRequiredFaults, is_it) || is_it(FaultEffect::kRestart)) &&
         plan.pacing->means.can(nemesis.kind()) &&
         (!plan.spec.sequences || plan.spec.sequences->empty() ||
          std::ranges::count(plan.spec.alone, nemesis.kind()) > 0);
}

}  // namespace

std::vector<PacedGoal> plan_goals(const Plan& plan) {
  std::vector<PacedGoal> goals;
  add_situation_goals(plan, goals);
  for (size_t i = 0; i < plan.faults.size(); ++i) {
    const Nemesis& nemesis = *plan.faults[i].nemesis;
    if (!plan.pacing->episodes.empty() && plan.pacing->episodes.faults[i].only_meets) continue;
    const auto on = [&](const char* nodes) {
      return item::place_under(nodes, nemesis.traits().effect);
    };
    goals.push_back({{item_of(nemesis, plan), kFaultTries}, GoalKind::kAlone, i});
    if (must_hit_leader(plan, nemesis))
      goals.push_back({{on("leader"), kAimsPerGroup * plan.layout.topology().group_count()},
                       GoalKind::kLeader,
                       i});
    if (nemesis.reach().in_turn)
      goals.push_back(
          {{on("all"), static_cast<int>(plan.layout.nodes.size() * plan.upgrades.size())},
           GoalKind::kEveryNode,
           i});
  }
  return goals;
}

bool has_goal(const Plan& plan, GoalKind kind, const Nemesis& nemesis) {
  if (!plan.pacing) return kind == GoalKind::kAlone;
  return std::ranges::any_of(plan.pacing->goals, [&](const PacedGoal& goal) {
    return goal.kind == kind && plan.faults[goal.index].nemesis == &nemesis;
  });
}

}  // namespace assay
