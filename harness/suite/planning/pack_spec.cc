#include "harness/suite/planning/pack_spec.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "harness/plan/aging.h"
#include "harness/plan/episodes.h"
#include "harness/suite/planning/case_fitter.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

constexpr int64_t kSharedRateMax = 300;  // a higher one is what its test case is about
// The workloads of a pack share one and a half times its rate, but each gets at least so much.
constexpr int64_t kWorkloadRateMin = 100;

std::string owner_of(const std::string& setting) { return setting.substr(0, setting.find('.')); }

bool owns_settings(const TestSpec& spec, const std::string& owner) {
  return owner == spec.workload || names_fault(spec, owner);
}

// Without all that pack_spec() merges.
std::string fixed_part(TestSpec spec) {
  std::erase_if(spec.set,
                [&](const auto& setting) { return owns_settings(spec, owner_of(setting.first)); });
  spec.seed.reset();
  spec.nemesis.reset();
  spec.sequences.reset();
  spec.episodes.clear();
  spec.alone.clear();
  spec.workload.clear();
  spec.time_limit = spec.deadline = {};
  spec.min_faults = 0;
  spec.vary_values = false;
  return spec_to_value(spec).to_json();
}

std::string fault_part(const TestSpec& asked) {
  TestSpec spec;
  spec.nemesis = faults_in(asked);
  std::ranges::stable_sort(*spec.nemesis, {}, &FaultSpec::kind);
  spec.sequences = asked.sequences;
  spec.episodes = asked.episodes;
  spec.alone = asked.alone;
  return spec_to_value(spec).to_json();
}

// Such a fault changes the cluster for good, or chooses its victims in a way that episodes cannot.
bool tolerates_other_goals(const PlannedFault& fault) {
  const FaultTraits traits = fault.nemesis->traits();
  return !traits.runs_once() && !fault.reach.in_turn && fault.shapes.empty() &&
         traits.effect != FaultEffect::kCorruption;
}

std::string file_system_of(const Plan& plan) {
  for (const PlannedFault& fault : plan.faults)
    for (const NodeFault& prepared : fault.nemesis->prepared(fault.settings, plan.target->claims()))
      if (const auto type = prepared.settings.find("filesystem"); type != prepared.settings.end())
        return type->second;
  return "";
}

void add_new(const std::vector<std::string>& more, std::vector<std::string>& names) {
  for (const std::string& name : more)
    if (std::ranges::count(names, name) == 0) names.push_back(name);
}

// False if the member wants other settings for one of its faults or for its workload.
bool agrees_with(const TestSpec& member, const TestSpec& pack) {
  return std::ranges::all_of(pack.set, [&](const auto& setting) {
    const auto own = member.set.find(setting.first);
    return !owns_settings(member, owner_of(setting.first)) ||
           (own != member.set.end() && own->second == setting.second);
  });
}

void merge_goals(const std::vector<PackMember>& members, TestSpec& spec) {
  spec.nemesis = faults_in(spec);
  spec.episodes.clear();
  for (const PackMember& member : members) {
    const TestSpec& own = member.cell->cell.spec;
    for (const FaultSpec& fault : faults_in(own))
      if (!names_fault(spec, fault.kind)) spec.nemesis->push_back(fault);
    if (own.sequences)
      add_new(*own.sequences, spec.sequences ? *spec.sequences : spec.sequences.emplace());
    add_new(member.episodes, spec.episodes);
    add_new(member.alone, spec.alone);
  }
}

// A member adds its time and its repetitions unless it only brings a workload.
void merge_lengths(const std::vector<PackMember>& members, TestSpec& spec) {
  std::set<std::string> seen;
  Nanos time;
  int episodes = 0;
  for (const PackMember& member : members) {
    const TestSpec& own = member.cell->cell.spec;
    spec.time_limit = std::max(spec.time_limit, own.time_limit);
    spec.deadline = std::max(spec.deadline, own.deadline);
    spec.min_faults = std::max(spec.min_faults, own.min_faults);
    if ((member.situations == 0 && own.min_faults == 0) || !seen.insert(member.faults).second)
      continue;
    time += own.time_limit;
    episodes += member.cell->name.starts_with(kGeneratedPrefix)
                    ? member.situations
                    : std::max(member.situations, own.min_faults);
  }
  spec.time_limit = std::max(spec.time_limit, time);
  if (spec.min_faults > 0) spec.min_faults = std::max(spec.min_faults, episodes);
}

// Probes, the fill and the audit's writes need plain registers, so such a workload goes first.
void merge_loads(const std::vector<PackMember>& members, TestSpec& spec) {
  const auto plain = std::ranges::find_if(members, &PackMember::has_plain_registers);
  if (plain != members.end()) spec.workload = plain->cell->cell.spec.workload;
  for (const PackMember& member : members) {
    const TestSpec& own = member.cell->cell.spec;
    if (own.workload != spec.workload) add_new({own.workload}, spec.beside);
    spec.set.insert(own.set.begin(), own.set.end());
    spec.vary_values |= own.vary_values;
  }
  if (spec.rate <= kSharedRateMax && !members.front().cell->has_own_rate)
    spec.rate = std::clamp(spec.rate * 3 / 2 / (1 + std::ssize(spec.beside)),
                           std::min(spec.rate, kWorkloadRateMin), spec.rate);
}

}  // namespace

std::set<std::string> goals_of(const Plan& plan) {
  std::set<std::string> goals;
  if (plan.pacing)
    for (const PacedGoal& goal : plan.pacing->goals) goals.insert(goal.item.text());
  return goals;
}

std::optional<PackMember> pack_member(const SuiteCell& cell, const Plan& plan) {
  const TestSpec& spec = cell.cell.spec;
  if (spec.soak || spec.measure || !spec.require.empty() || !spec.script.is_null() || spec.swarm ||
      !spec.beside.empty() || spec.max_faults > 0 || plan.workload->follows_script())
    return std::nullopt;
  PackMember member{.cell = &cell,
                    .cluster = fixed_part(spec) + file_system_of(plan),
                    .faults = fault_part(spec),
                    .goals = goals_of(plan),
                    .has_plain_registers = plan.workload->has_plain_registers()};
  // A workload beside another has one group of clients, whatever its test case names.
  if (needs_own_store(plan) || spec.concurrency || spec.concurrency_per_node > 0)
    member.cluster += spec.workload;
  if (!plan.pacing || !std::ranges::all_of(plan.faults, tolerates_other_goals))
    member.cluster += member.faults;
  if (!plan.pacing) return member;
  // It draws from all pairs, and would crowd out the pairs of another.
  if (std::ranges::count(spec.episodes, kAnyFault) > 0) {
    member.cluster += kAnyFault;
    member.episodes = {kAnyFault};
  }
  const EpisodePlan& episodes = plan.pacing->episodes;
  for (const FaultPair& pair : episodes.pairs)
    if (pair.is_named) member.episodes.push_back(episodes.name_of(pair));
  for (const PacedGoal& goal : plan.pacing->goals) {
    if (goal.kind == GoalKind::kAlone)
      member.alone.emplace_back(plan.faults[goal.index].nemesis->kind());
    member.situations += !goal.is_single_fault() && goal.kind != GoalKind::kAnyPair;
  }
  return member;
}

std::optional<TestSpec> pack_spec(const std::vector<PackMember>& members) {
  TestSpec spec = members.front().cell->cell.spec;
  if (std::ranges::count(members, members.front().faults, &PackMember::faults) <
      std::ssize(members))
    merge_goals(members, spec);
  merge_lengths(members, spec);
  merge_loads(members, spec);
  const auto agrees = [&](const PackMember& one) { return agrees_with(one.cell->cell.spec, spec); };
  return std::ranges::all_of(members, agrees) ? std::optional(spec) : std::nullopt;
}

}  // namespace assay
