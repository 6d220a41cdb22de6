#include "harness/suite/planning/avoidance.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/option_role.h"
#include "harness/plan/episodes.h"
#include "harness/plan/items.h"
#include "harness/plan/spec_edits.h"
#include "harness/suite/planning/purpose.h"
#include "nemesis/faults/ext4.h"
#include "nemesis/faults/spared_files.h"
#include "nemesis/selection.h"

namespace assay {
namespace avoidance {
namespace {

constexpr const char* kFollower = "follower";

bool applies_to(const Trigger& trigger, const Nemesis& nemesis) {
  return names_fault(trigger, nemesis.kind(), nemesis.traits().effect);
}

// False if the fault cannot be told to leave the trigger out, and has to go.
bool narrow(const Trigger& trigger, const Nemesis& nemesis, FaultSpec& fault, TestSpec& spec) {
  if (trigger.on_leader) {
    fault.shapes = {kFollower};
    return std::ranges::count(nemesis.shapes(), kFollower) > 0 && !has_scripted_episodes(spec);
  }
  if (trigger.files.empty() || spec.backend == BackendKind::kSim) return false;
  if (selects_ext4(spec.set)) return true;  // where each outcome is rare
  std::string& spared = spec.set[fmt::format("{}.{}", fault.kind, kSpareOption)];
  spared += fmt::format("{}{}:{}", spared.empty() ? "" : " ",
                        kFileHarmNames[static_cast<size_t>(trigger.outcome)], trigger.files);
  return true;
}

// A case about crashes still crashes the store where it must not lose power.
void avoid_faults(const Triggers& triggers, const Plan& plan, TestSpec& spec) {
  std::vector<FaultSpec> kept;
  bool is_changed = false;
  const auto keep = [&](const Nemesis& nemesis, FaultSpec fault) {
    for (const Trigger& trigger : triggers) {
      if (!applies_to(trigger, nemesis)) continue;
      is_changed = true;
      if (!narrow(trigger, nemesis, fault, spec)) return false;
    }
    kept.push_back(std::move(fault));
    return true;
  };
  for (const PlannedFault& fault : plan.faults) {
    if (keep(*fault.nemesis, {std::string(fault.nemesis->kind()), fault.shapes})) continue;
    const Nemesis* milder = stand_in_for(*fault.nemesis);
    if (milder != nullptr && std::ranges::count(plan.faults, milder, &PlannedFault::nemesis) == 0)
      keep(*milder, {std::string(milder->kind()), fault.shapes});
  }
  if (is_changed) keep_only_faults(spec, kept);
}

void avoid_option(const ItemId& id, TestSpec& spec) {
  if (id.kind == ItemKind::kRole) {
    const auto is_it = [&](OptionRole role) { return info_of(role).name == id.name; };
    std::erase_if(spec.roles, is_it);
    spec.stress &= !is_it(OptionRole::kStress);
  }
  if (id.kind != ItemKind::kOperation) return;
  std::vector<std::string> names = spec.beside;
  names.push_back(spec.workload);
  for (const std::string& name : names)
    if (const Workload* workload = find_workload(name); workload && can_omit(*workload, id.name))
      spec.set[name + "." + id.name] = "false";
}

std::optional<std::pair<TestSpec, Plan>> plan_avoiding(const TestSpec& written, const Plan& plan,
                                                       const Triggers& triggers) {
  TestSpec spec = written;
  avoid_faults(triggers, plan, spec);
  for (const Trigger& trigger : triggers) avoid_option(trigger.item, spec);
  if (spec_to_value(spec) == spec_to_value(written)) return std::nullopt;
  auto changed = make_plan(spec);
  if (!changed) return std::nullopt;
  return std::pair(std::move(spec), std::move(*changed));
}

}  // namespace
}  // namespace avoidance

std::optional<TestSpec> spec_avoiding(const TestSpec& spec, const Triggers& triggers) {
  if (triggers.empty()) return std::nullopt;
  const auto plan = make_plan(spec);
  const auto changed = plan ? avoidance::plan_avoiding(spec, *plan, triggers) : std::nullopt;
  return changed ? std::optional(changed->first) : std::nullopt;
}

void avoid(const Triggers& triggers, PlannedRun& run) {
  if (triggers.empty()) return;
  const auto plan = make_plan(run.cell.spec);
  const auto changed =
      plan ? avoidance::plan_avoiding(run.cell.spec, *plan, triggers) : std::nullopt;
  if (!changed) return;
  const auto& [spec, ran] = *changed;
  run.cell.spec = spec;
  RunPurpose& purpose = run.purpose;
  RunPurpose possible = purpose_of(ran);
  purpose.avoided = triggers;
  purpose.optional = std::move(possible.optional);
  purpose.faults = std::move(possible.faults);
  purpose.is_traced = possible.is_traced;
  ItemSet lost = planned_items(*plan);
  for (const ItemId& id : planned_items(ran)) lost.erase(id);
  // A guarantee counts a fault only once it has hit the leader.
  for (const PlannedFault& fault : ran.faults)
    if (fault.shapes == std::vector<std::string>{avoidance::kFollower})
      lost.insert(item_of(*fault.nemesis, ran));
  for (const ItemId& id : lost)
    if (run.items.erase(id) > 0) purpose.left_out.insert(id);
}

}  // namespace assay
