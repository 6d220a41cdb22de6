// The history's header: what the checkers must know of a plan.
#include <algorithm>

#include "checkers/claims/claims.h"
#include "checkers/claims/conflicts.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/history/api_call.h"
#include "checkers/history/episode_lines.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/fact_table.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/episodes.h"
#include "harness/plan/items.h"
#include "harness/plan/plan.h"
#include "harness/plan/recovery.h"
#include "harness/plan/workload_choice.h"
#include "nemesis/selection.h"
#include "results/assessment/obligations.h"
#include "targets/api/api_features.h"
#include "targets/api/guarded_transactions.h"

namespace assay {
namespace {

Value list_of(const auto& items) {
  Value::Array array;
  for (const auto& item : items) array.emplace_back(item);
  return Value::array(std::move(array));
}

// Under the weak contract, a store that claims no durability may be a cache, and evict any key.
bool keeps_writes(const Plan& plan) {
  return !plan.spec.weak_contract || plan.target->claims().durable != Durability::kNone;
}

std::vector<std::string> extra_checkers(const Plan& plan) {
  const Claims claims = claims_under_test(plan);
  const FactScope scope{
      .ops = plan.load->ops(),
      .own_calls = plan.workload->has_own_calls(),
      .guarded = plan.workload->guarded(),
      .any_values = !plan.spec.script.is_null() && !has_scripted_episodes(plan.spec),
      .read = claims.read,
      .has_tokens = claims.guarded_write};
  std::vector<std::string> extra = checkers_for(scope, plan.workload->invariants()).extra;
  if (claims.converges)
    std::erase_if(extra, [](const std::string& one) {
      return needs_ordered_writes(one) || one == "durable";
    });
  return extra;
}

// Of every fault that the run can inject.
Value::Object recorded_traits(const Plan& plan) {
  std::map<std::string_view, FaultTraits> traits;
  for (const PlannedFault& fault : plan.faults)
    traits.emplace(fault.nemesis->kind(), fault.nemesis->traits());
  for (const Nemesis* nemesis : nemeses_in_script(plan.spec.script, plan.own_faults))
    traits.emplace(nemesis->kind(), nemesis->traits());
  Value::Object recorded;
  for (const auto& [kind, of_kind] : traits)
    recorded.emplace_back(Symbol(kind), traits_to_value(of_kind));
  return recorded;
}

}  // namespace

Claims claims_under_test(const Plan& plan) {
  const Target& target = *plan.target;
  Claims claims = target.claims();
  claims.isolation = claimed_isolation(target);
  claims.api = api_features_of(claims);
  claims.replicated = target.daemons() == nullptr || target.daemons()->nodes_max() != 1;
  claims.ops = target.ops();
  if (plan.spec.weak_contract) {
    claims.converges = true;
    claims.read = ReadLevel::kStale;
    claims.quorum_reads = claims.quorum_writes = false;
  }
  claims.own_revisions = claims.converges;
  return claims;
}

std::vector<std::string> Plan::checkers() const {
  const Claims claims = claims_under_test(*this);
  std::vector<std::string> all = workload->checkers();
  if (!claims.quorum_writes) std::erase(all, "minority-silence");
  if (!claims.converges) return all;
  std::erase_if(all, needs_ordered_writes);
  const auto require = [&](const char* checker) {
    std::erase(all, checker);
    all.insert(all.begin(), checker);
  };
  if (!own_workload) require("snapshot-reads");
  if (!own_workload && keeps_writes(*this)) require("durable");
  if (!keeps_writes(*this)) std::erase(all, "durable");
  if (!own_workload || own_workload->design().reads_show_changes) require("convergence");
  return all;
}

Value Plan::header() const {
  Value::Object members;
  const auto put = [&](const char* name, Value value) {
    members.emplace_back(Symbol(name), std::move(value));
  };
  put("target", target->name());
  put("workload", spec.workload);
  put("rules", kRules);
  std::vector<std::string> checked_by = checkers();
  if (pacing) checked_by.emplace_back("coverage");
  if (spec.soak) checked_by.insert(checked_by.begin(), "soak");  // for the headline
  put("checkers", list_of(checked_by));
  put("extra_checkers", list_of(extra_checkers(*this)));
  const Value conventions = workload->header();
  std::map<std::string, Value> thresholds;  // the user's before the workload's
  if (conventions.is_object()) {
    for (const auto& [name, value] : conventions.as_object()) {
      if (name != Symbol("thresholds")) {
        members.emplace_back(name, value);
        continue;
      }
      for (const auto& [counter, number] : value.as_object())
        thresholds[std::string(counter.text())] = number;
    }
  }
  const RecoveryTimes recovery = recovery_times(*this);
  if (recovery.gap_max != kDefaultGapMax) thresholds["gap_ms_max"] = Value(to_ms(recovery.gap_max));
  if (!contends) thresholds["conflicts_percent"] = Value(0);
  for (const auto& [name, number] : spec.thresholds) thresholds[name] = Value(number);
  const Claims claims = claims_under_test(*this);
  put("token", claims.orderable ? "orderable" : "opaque");
  if (!claims.token_kind.empty()) put("token_kind", claims.token_kind);
  put("claims", claims_to_header(claims));
  Value::Array listed;
  for (const ListedWorkload& one : target->workloads()) listed.emplace_back(one.name);
  if (!listed.empty() && !spec.weak_contract)
    put(kListedWorkloads, Value::array(std::move(listed)));
  Value::Array auditing;
  for (const OwnWorkloadDesign& stock : stock_workloads())
    if (stock.reads_show_changes && lists_workload(*target, stock.name))
      auditing.emplace_back(stock.name);
  if (!auditing.empty()) put(kAuditingWorkloads, Value::array(std::move(auditing)));
  Value::Array nodes;
  for (const NodeInfo& node : layout.nodes) nodes.emplace_back(node.name);
  put("nodes", Value::array(std::move(nodes)));
  if (!layout.groups.empty()) put("groups", groups_to_header(layout.groups));
  int64_t to_upgrade = 0;
  for (const NodeGroup& group : upgraded_groups) to_upgrade += group.size;
  if (upgrades.size() > (layout.groups.empty() ? 1 : 0))
    put("nodes_to_upgrade", to_upgrade * std::ssize(upgrades));
  if (upgrades.size() > 1) put("versions", std::ssize(upgrades));
  Value::Array kinds;
  for (const PlannedFault& fault : faults) kinds.emplace_back(fault.nemesis->kind());
  put("faults", Value::array(std::move(kinds)));
  if (Value::Object traits = recorded_traits(*this); !traits.empty())
    put("fault_traits", Value::object(std::move(traits)));
  if (!own_faults.empty()) {
    Value::Array own;
    for (const auto& fault : own_faults) own.emplace_back(fault->kind());
    put("own_faults", Value::array(std::move(own)));
  }
  if (pacing) {
    Value::Array sequences;
    for (const FaultSequence* sequence : pacing->sequences) sequences.emplace_back(sequence->name);
    put("sequences", Value::array(std::move(sequences)));
    Value::Object goals;
    for (const Goal& goal : pacing->goals)
      goals.emplace_back(Symbol(goal.item.text()), kGoalNeedNames[static_cast<size_t>(goal.need)]);
    put(kGoals, Value::object(std::move(goals)));
    Value::Array partitions;
    for (const PartitionCard& card : pacing->partitions) partitions.emplace_back(card.name);
    if (!partitions.empty()) put("partitions", Value::array(std::move(partitions)));
  }
  if (pacing && !pacing->episodes.empty()) {
    const EpisodePlan& episodes = pacing->episodes;
    Value::Array pairs;
    for (const FaultPair& pair : episodes.pairs) pairs.emplace_back(episodes.name_of(pair));
    put(kEpisodePairs, Value::array(std::move(pairs)));
    Value::Array partners;
    for (const EpisodeFault& fault : episodes.faults)
      if (fault.only_meets) partners.emplace_back(fault.kind());
    put(kPartnerFaults, Value::array(std::move(partners)));
  }
  Value::Array configured;
  for (const ItemId& id : configured_items(*this)) configured.emplace_back(id.text());
  put(item::kConfigured, Value::array(std::move(configured)));
  if (!keeps_writes(*this)) put(kMayEvict, true);
  put("protocol", target->protocol());
  if (is_simulated()) put("backend", name_of(spec.backend));
  if (is_simulated() && simulation.invariants && simulated_program(*this).is_instrumented())
    put("invariants", true);
  if (measuring.open_loop) put("open_loop", true);
  if (const std::string shape = load->shape(); !shape.empty()) put("load_shape", shape);
  if (spec.measure && spec.value_bytes > 0 && !own_workload &&
      std::ranges::none_of(load->ops(), is_multi_step))
    put("value_bytes", std::min(spec.value_bytes, target->claims().value_bytes_max));
  put("seed", Value(static_cast<int64_t>(seed)));
  Value::Object timing;
  const auto time = [&](const char* name, Nanos value) {
    timing.emplace_back(Symbol(name), Value(value.count));
  };
  time("election_timeout_min", claims.election_timeout_min);
  time("op_timeout", spec.op_timeout);
  if (recovery.stated > Nanos{}) time("recovery_time", recovery.stated);
  if (claims.rejoin_time > Nanos{}) time("rejoin_time", claims.rejoin_time);
  time("lead_in", lead_in);
  time("load", spec.time_limit);
  put("timing", Value::object(std::move(timing)));
  Value::Object needed;
  for (auto& [name, number] : thresholds) needed.emplace_back(Symbol(name), std::move(number));
  if (!needed.empty()) put("thresholds", Value::object(std::move(needed)));
  put("spec", spec_to_value(spec));
  return Value::object(std::move(members));
}

}  // namespace assay
