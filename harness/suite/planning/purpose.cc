#include "harness/suite/planning/purpose.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/option_role.h"
#include "checkers/claims/claims.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/episodes.h"
#include "harness/plan/items.h"
#include "results/files/json_lists.h"

namespace assay {

bool can_omit(const Workload& workload, std::string_view operation) {
  return std::ranges::count(workload.options(), operation, &SettingInfo::name) > 0;
}

RunPurpose purpose_of(const Plan& plan) {
  RunPurpose purpose{.is_traced = is_traced(plan)};
  const Claims claims = plan.target->claims();
  for (const PlannedFault& fault : plan.faults)
    if (!plan.spec.soak && has_goal(plan, GoalKind::kAlone, *fault.nemesis))
      purpose.faults.insert(fault.nemesis->traits().effect);

  for (const ItemId& id : configured_items(plan))
    if (id.kind == ItemKind::kRole) purpose.optional.insert(id);
  if (plan.spec.stress && std::ranges::count(plan.unmapped_roles, OptionRole::kStress) == 0)
    purpose.optional.insert({ItemKind::kRole, std::string(info_of(OptionRole::kStress).name)});
  for (const Symbol op : plan.load->ops())
    if (can_omit(*plan.workload, op.text()))
      purpose.optional.insert({ItemKind::kOperation, std::string(op.text())});

  std::set<std::string>& checks = purpose.checks;
  const Value header = plan.header();
  for (const char* list : {"checkers", "extra_checkers"})
    for (const std::string& name : texts_in(header[list])) checks.insert(name);
  // A header also lists checkers that the workload gives nothing to check.
  const auto drop_unless = [&](bool applies, std::initializer_list<const char*> names) {
    for (const char* name : names)
      if (!applies) checks.erase(name);
  };
  drop_unless(plan.load->guarded(), {"update-chain", "conflicts", "reconcile"});
  drop_unless(claims.orderable, {"one-history", "version-order"});
  drop_unless(std::ranges::count(plan.load->ops(), f::watch) > 0, {"watch"});
  drop_unless(plan.client_nodes.size() > 1, {"convergence"});
  if (checks.contains("revisions")) checks.insert("revisions/tokens");
  if (plan.own_workload) checks.insert(workload_check(plan.spec.workload));
  return purpose;
}

// It waits for a failover, or for requests to time out, and for the recovery.
Nanos expected_episode(const Plan& plan) {
  const Nanos election = plan.target->claims().election_timeout_min;
  return seconds(1) + (election > Nanos{} ? election * 3 : plan.spec.op_timeout);
}

Nanos expected_duration(const Plan& plan) {
  const Claims claims = plan.target->claims();
  const Nanos election = claims.election_timeout_min;
  const Nanos per_fault = expected_episode(plan);
  // Without failover, a kind is repeated until it hits a node that the store can do without.
  int faults = 0;
  if (plan.pacing) {
    for (const PacedGoal& goal : plan.pacing->goals)
      faults += goal.kind == GoalKind::kAlone && !claims.failover
                    ? goal.tries
                    : static_cast<int>(goal.kind != GoalKind::kLeader);
    faults = std::max(faults, plan.spec.min_faults);
  }
  // Writing the fill, reading it, and two restores of each kind of backup.
  const Nanos aging = plan.fill.keys == 0 ? Nanos{}
                                          : plan.spec.fill_time.value_or(seconds(1)) * 2 +
                                                seconds(6) * std::ssize(plan.fill.backups);
  const Nanos load =
      plan.spec.soak.value_or(std::max(plan.spec.time_limit, per_fault * faults) + aging);
  if (plan.is_simulated()) return load / kSimulatedSpeed;
  if (!plan.starts_nodes) return load;
  const bool many_programs = plan.target->client_kind() == ClientKind::kProgramPerWorker;
  const Nanos start = seconds(many_programs ? 8 : 2) + election * 2;
  if (plan.faults.empty()) return start + load;
  // The recovery waits in vain for replicas that serve nothing.
  const bool idle_replicas =
      !claims.replica_reads && !claims.leader_only && plan.layout.nodes.size() > 1;
  return start + load + election * 4 + seconds(idle_replicas ? 5 : 0);
}

}  // namespace assay
