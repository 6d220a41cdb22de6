#include "harness/plan/items.h"

#include <algorithm>

#include "checkers/base/option_role.h"
#include "checkers/claims/claims.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/spaces.h"
#include "harness/plan/episodes.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

void add_planned_places(const Plan& plan, const PlannedFault& fault, ItemSet& items) {
  for (const NodeGroup& group : plan.layout.groups) {
    if (!fault.reach.covers(group)) continue;
    // By itself, the pacer is content with one shard.
    const bool is_aimed =
        fault.shapes == std::vector{selector_of_leader(group, plan.target->claims())};
    if (!is_aimed && (group.shard > 0 || !has_goal(plan, GoalKind::kLeader, *fault.nemesis)))
      continue;
    items.insert(fault.nemesis->space() == kCrashPointSpace
                     ? item::place_at_crash_points(group.name)
                     : item::place_under(group.name, fault.nemesis->traits().effect));
  }
}

bool fails_leaders_disk(const Plan& plan, FaultEffect effect) {
  return std::ranges::any_of(plan.faults, [&](const PlannedFault& fault) {
    return fault.nemesis == &standard_nemesis(effect) &&
           fault.shapes == std::vector<std::string>{"leader"} &&
           has_goal(plan, GoalKind::kAlone, *fault.nemesis);
  });
}

}  // namespace

int64_t largest_message_bytes(const Plan& plan) {
  constexpr int64_t kBytesMax = 1 << 20;  // of --value-bytes
  if (std::ranges::none_of(plan.load->ops(), stores_message)) return 0;
  return std::min(plan.target->claims().value_bytes_max, kBytesMax);
}

ItemSet configured_items(const Plan& plan) {
  ItemSet items{{ItemKind::kWorkload, plan.spec.workload}};
  for (const OptionRole role : plan.spec.roles)
    if (std::ranges::count(plan.unmapped_roles, role) == 0)
      items.insert({ItemKind::kRole, std::string(info_of(role).name)});
  const Claims claims = plan.target->claims();
  Claims without_posix_names = claims;
  without_posix_names.posix_names = false;
  for (const PlannedFault& fault : plan.faults)
    if (fault.nemesis->beyond(claims, fault.settings).empty() &&
        !fault.nemesis->beyond(without_posix_names, fault.settings).empty())
      items.insert(item::kPosixNames);
  if (claims.disk_failover && fails_leaders_disk(plan, FaultEffect::kDiskFull) &&
      fails_leaders_disk(plan, FaultEffect::kDiskError))
    items.insert(item::kDiskFailover);
  if (const int64_t bytes = largest_message_bytes(plan);
      bytes > 0 && plan.spec.value_bytes >= bytes)
    items.insert(item::kLargestValue);
  if (plan.own_workload && plan.own_workload->design().key_life > Nanos{})
    items.insert(item::kExpiryDelay);
  if (plan.pacing && plan.spec.sequences && !plan.pacing->sequences.empty() &&
      std::ranges::all_of(plan.pacing->sequences, &FaultSequence::tests_retries))
    items.insert(item::kSafeRetries);
  return items;
}

ItemSet planned_items(const Plan& plan) {
  ItemSet items = configured_items(plan);
  if (plan.stock_calls != StockCalls::kOnCompareAndSet)
    for (const Symbol op : plan.load->ops())
      items.insert({ItemKind::kOperation, std::string(op.text())});
  for (const PlannedFault& fault : plan.faults) {
    if (!has_goal(plan, GoalKind::kAlone, *fault.nemesis)) continue;
    items.insert(item_of(*fault.nemesis, plan));
    add_planned_places(plan, fault, items);
  }
  for (const NodeGroup& group : plan.layout.groups)
    if (group.shard > 0) items.insert(item::named_shard(group.name));
  if (plan.fill.keys > 0) {
    for (const StoreView& view : plan.target->views()) items.insert(item::view(view.name));
    for (const auto& [action, claims] : plan.fill.backups)
      if (!is_covered(plan, item::restore(action))) items.insert(item::restore(action));
    if (std::ranges::count(plan.target->ops(), f::load) > 0)
      items.insert({ItemKind::kOperation, std::string(f::load.text())});
  }
  // The final audit writes it.
  if (plan.spec.vary_values && plan.workload->has_plain_registers() && !plan.faults.empty() &&
      plan.target->claims().value_bytes_max > 0)
    items.insert(item::kLargestValue);
  if (!plan.pacing) return items;
  for (const PacedGoal& goal : plan.pacing->goals)
    if (goal.need != GoalNeed::kIfTime &&
        (goal.kind == GoalKind::kSequence || goal.kind == GoalKind::kPair))
      items.insert(goal.item);
  if (!plan.pacing->partitions.empty()) items.insert(item::kSendOnly);
  return items;
}

bool is_covered(const Plan& plan, const ItemId& item) {
  return !plan.spec.soak && std::ranges::count(plan.spec.covered, item.text()) > 0;
}

ItemId item_of(const Nemesis& nemesis, const Plan& plan) {
  return item::fault(nemesis.kind(), nemesis.traits().effect,
                     std::ranges::count(plan.own_faults, nemesis.kind(), &Nemesis::kind) > 0);
}

std::string selector_of_leader(const NodeGroup& group, const Claims& claims) {
  if (group.type != GroupType::kData || group.size == 1) return group.name + ".one";
  return group.name + (group.leads && claims.election_timeout_min > Nanos{} ? ".leader" : ".all");
}

}  // namespace assay
