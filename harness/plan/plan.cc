#include "harness/plan/plan.h"

#include <algorithm>
#include <filesystem>
#include <random>

#include "checkers/history/api_call.h"
#include "checkers/claims/claims.h"
#include "checkers/base/formatting.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/aging.h"
#include "harness/plan/beside.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/deadline.h"
#include "harness/plan/faults.h"
#include "harness/plan/nodes.h"
#include "harness/plan/notes.h"
#include "harness/plan/recovery.h"
#include "harness/plan/roles.h"
#include "harness/plan/settings.h"
#include "harness/plan/draw.h"
#include "harness/plan/upgrade.h"
#include "harness/plan/workload_choice.h"
#include "targets/adapters/exec/running_cluster.h"
#include "targets/api/api_features.h"
#include "targets/api/guarded_transactions.h"

namespace assay {
namespace {

constexpr int kGroupSize = 10;
constexpr const char* kWorkload = "register";

// A target that has a workload of its own is run with no other.
Result<void> choose_workload(Plan& plan, const TargetInfo& info) {
  std::string& workload = plan.spec.workload;
  const std::string& only = info.workload;
  if (workload.empty()) workload = only.empty() ? kWorkload : only;
  if (only.empty() || workload == only) return {};
  return input_error("the target \"" + info.name + "\" supports only the workload \"" + only +
                     "\", found \"" + workload + "\"");
}

std::string why_no_compaction(const Plan& plan) {
  return fmt::format(
      "it discards old revisions of all keys in the cluster (--set {}.allow-compaction=true allows it)",
      plan.target->name());
}

// A workload option named after an operation turns that operation off where the target lacks it.
// An explicit setting is left for check_vocabulary() to refuse.
void skip_optional_operations(Plan& plan, WorkloadOptions& options) {
  const auto used = plan.workload->ops(), served = plan.target->ops();
  for (const SettingInfo& option : plan.workload->options()) {
    const Symbol op(option.name);
    if (std::ranges::count(used, op) == 0 || std::ranges::count(served, op) > 0) continue;
    options.settings.emplace(option.name, "false");
    plan.not_tested.push_back(op == f::compact && plan.target->claims().shared
                                  ? "compaction: skipped because " + why_no_compaction(plan)
                                  : fmt::format("{}: the target does not support it", op.text()));
  }
}

Result<void> check_vocabulary(const Plan& plan) {
  const auto served = plan.target->ops();
  for (Symbol op : plan.load->ops()) {
    if (std::find(served.begin(), served.end(), op) != served.end()) continue;
    if (plan.stock_calls || plan.workload_program() != nullptr) continue;
    if (is_multi_step(op) && needs_guarded_transactions(*plan.target)) continue;
    if (op == f::compact && plan.target->claims().shared) {
      return input_error(fmt::format(
          "workload {}: expected operations on the run's own keys, found compact: {}",
          plan.spec.workload, why_no_compaction(plan)));
    }
    return input_error("the workload \"" + plan.spec.workload + "\" needs the operation \"" +
                       std::string(op.text()) + "\", which the target \"" + plan.spec.target +
                       "\" does not support");
  }
  const bool calls_api = std::ranges::any_of(plan.load->ops(), is_api_call);
  const Claims claims = claims_under_test(plan);
  // A description that lists a workload claims that its own calls merge. Those built on cas do not.
  const bool merges = !plan.spec.weak_contract && plan.stock_calls != StockCalls::kOnCompareAndSet;
  if (claims.converges && (calls_api || (plan.own_workload && !merges) || std::ranges::any_of(plan.load->ops(), is_multi_step) ||
                           std::ranges::any_of(plan.load->ops(), is_message_call)))
    return input_error(fmt::format("workload {}: expected {}", plan.spec.workload,
                                   plan.spec.weak_contract ? "the strong contract, found the weak one"
                                                           : "a store that orders its writes, found the claim converges"));
  // Only revisions say which state a stale read has seen, and leases end without one.
  if (calls_api && !claims.linearizable_reads() &&
      (!api_features_of(claims).contains(ApiFeature::kRevisions) ||
       std::ranges::any_of(plan.load->ops(), is_lease_call)))
    return input_error(fmt::format("workload {}: expected linearizable reads, found the claim {}",
                                   plan.spec.workload, choice_name(claims.read)));
  if (plan.spec.workload == "watch" && !plan.target->claims().watch) {
    return input_error("the workload \"watch\" requires resumable watches, but the target \"" +
                       plan.spec.target + "\" does not claim them (claims.watch)");
  }
  // What is claimed of reads is the checkers' affair. A guarded write could not even be sent.
  if (plan.load->guarded() && !plan.target->claims().guarded_write) {
    return input_error("the workload \"" + plan.spec.workload +
                       "\" requires conditional writes, but the target \"" + plan.spec.target +
                       "\" does not claim them (claims.guarded_write)");
  }
  return {};
}

Result<void> plan_workload(Plan& plan) {
  const TestSpec& spec = plan.spec;
  WorkloadOptions options(plan.rng().stream("workload"));
  for (const int node : plan.client_nodes) options.nodes.push_back(plan.layout.nodes[node].name);
  options.concurrency = plan.concurrency;
  options.group_size = plan.group_size;
  options.keys = spec.keys;
  if (plan.added_prefix().empty()) options.key_prefix = plan.key_prefix;
  if (plan.workload_program() != nullptr && plan.target->existing_cluster() != nullptr)
    options.key_prefix.insert(0, exec::fresh_prefix());
  if (spec.ops_per_key) options.ops_per_key_min = options.ops_per_key_max = *spec.ops_per_key;
  options.processes_per_key = std::max(options.processes_per_key, plan.group_size);
  for (const NodeInfo& node : plan.layout.nodes)
    if (std::ranges::count(plan.client_nodes, node.index) == 0) options.other_nodes.push_back(node.name);
  options.script = spec.script;
  options.queue = plan.target->claims().queue();
  options.audit_timeout = recovery_times(plan).audit.timeout;
  options.audit_latest = recovery_times(plan, plan.origin).latest;
  if (!plan.target->claims().linearizable_reads()) options.replicas = Replicas::kLagging;
  if (claims_under_test(plan).converges) options.replicas = Replicas::kLaggingWithOwnRevisions;
  // A measurement gives every store the same load.
  options.lists_need_cover = std::ranges::count(plan.target->ops(), f::list) > 0 && !spec.measure &&
                             !plan.target->claims().watch && !plan.target->claims().guarded_write;
  options.api = api_features_of(plan.target->claims());
  auto settings = workload_settings_of(spec, *plan.workload);
  if (!settings) return settings.error();
  options.settings = std::move(*settings);
  skip_optional_operations(plan, options);
  auto load = plan.workload->start(options);
  if (!load) return load.error();
  plan.load = std::move(*load);
  for (const std::string& remark : plan.load->remarks()) plan.not_tested.push_back(remark);
  return check_vocabulary(plan);
}

void plan_workers(Plan& plan) {
  TestSpec& spec = plan.spec;
  const int nodes = plan.client_node_count();
  plan.group_size = std::max(kGroupSize, nodes);
  int wanted = std::max(20, nodes);
  if (spec.concurrency_per_node > 0) wanted = spec.concurrency_per_node * nodes;
  if (spec.concurrency) wanted = *spec.concurrency;
  if (wanted < plan.group_size) plan.group_size = wanted;
  // A measurement keeps the number of clients if smaller groups still read and write on every node.
  for (int size = plan.group_size; spec.measure && wanted % plan.group_size != 0 && size >= 2 * nodes; --size)
    if (wanted % size == 0) plan.group_size = size;
  plan.concurrency = (wanted + plan.group_size - 1) / plan.group_size * plan.group_size;
  spec.concurrency = plan.concurrency;
  spec.concurrency_per_node = 0;
}

// Some settings speak of more workers on one key than a group has.
Result<void> widen_groups(Plan& plan, const TestSpec& asked) {
  auto settings = workload_settings_of(plan.spec, *plan.workload);
  if (!settings) return settings.error();
  plan.contends = plan.workload->contends(*settings);
  int wanted = plan.workload->group_min(*settings);
  // Half of a group writes, and conflicts need two writers on whichever node leads.
  const int contending = 4 * plan.client_node_count();
  if (plan.target->claims().leader_only && plan.workload->guarded() && contending > std::max(wanted, plan.group_size) &&
      asked.concurrency.value_or(contending) >= contending) {
    wanted = contending;
    plan.concurrency = asked.concurrency.value_or(plan.concurrency);
  }
  if (wanted <= plan.group_size) return {};
  if (asked.concurrency && *asked.concurrency < wanted)
    return input_error("the workload \"" + plan.spec.workload + "\" requires " +
                       std::to_string(wanted) + " writers per key, but there are only " +
                       std::to_string(*asked.concurrency) + " clients: increase --concurrency");
  plan.group_size = wanted;
  plan.concurrency = (std::max(plan.concurrency, wanted) + wanted - 1) / wanted * wanted;
  plan.spec.concurrency = plan.concurrency;
  return {};
}

void plan_times(Plan& plan) {
  TestSpec& spec = plan.spec;
  plan.lead_in = std::min(seconds(5), spec.time_limit / (spec.measure ? 3 : 10));
  if (plan.pacing) {
    plan.duration = kNever;
    return;
  }
  plan.duration = spec.fault_duration.value_or(std::min(seconds(5), spec.time_limit / 12));
  plan.interval = spec.nemesis_interval.value_or(plan.duration * 2);
  spec.fault_duration = plan.duration;
  spec.nemesis_interval = plan.interval;
}

// The target and its nodes.
Result<Plan> plan_target(const TestSpec& spec, const TargetInfo* loaded) {
  Plan plan;
  plan.spec = spec;
  // Every stored spec has a deadline, and one that Assay chose is never shorter than the default.
  plan.has_strict_deadline = spec.deadline_is_flag || spec.deadline < TestSpec{}.deadline;
  if (spec.nodes && (*spec.nodes < 1 || *spec.nodes > 64)) {
    return input_error("--nodes: expected 1 to 64, found " + std::to_string(*spec.nodes));
  }
  if (spec.vary_values && spec.value_bytes > 0)
    return input_error("--value-bytes: expected it or --vary-values, found both");
  plan.seed = spec.seed ? *spec.seed : std::random_device{}();
  plan.spec.seed = plan.seed;

  // A description is found again from another folder.
  if (spec.target.find('/') != std::string::npos || spec.target.ends_with(".json"))
    plan.spec.target = std::filesystem::absolute(spec.target).lexically_normal().string();
  auto info = loaded != nullptr ? *loaded : load_target(spec.target);
  if (!info) return info.error();
  plan.spec = with_role_settings(plan.spec, plan.seed, *info);
  plan.warnings = info->warnings;
  plan.unmapped_roles = unmapped_roles(spec, *info);
  if (auto chosen = choose_workload(plan, *info); !chosen) return chosen.error();
  auto settings = settings_of(plan.spec, *info);
  if (!settings) return settings.error();
  plan.settings = std::move(*settings);
  for (const SettingInfo& option : info->options) {
    if (!option.canary) continue;
    for (const auto& [name, value] : plan.settings) {
      if (name == option.name && value != option.fallback) plan.canaries.push_back(name);
    }
  }
  auto target = info->make(plan.settings, plan.seed);
  if (!target) return target.error();
  plan.target = std::move(*target);
  if (spec.workload.empty() && info->workload.empty())
    plan.spec.workload = basic_workload_of(*plan.target);
  if (auto listed = check_listed_workloads(*plan.target); !listed) return listed.error();
  for (const auto& [option, value] : plan.target->drawn())
    plan.spec.set[info->name + "." + option] = value;

  if (auto scaled = scale_fault_settings(plan.spec, time_scale(plan.target->claims())); !scaled)
    return scaled.error();
  for (const std::string& name : spec.sequences.value_or(std::vector<std::string>{}))
    if (const FaultSequence* named = find_sequence(name); named && named->tests_retries()) give_retries_time(plan);
  const RecoveryTimes recovery = recovery_times(plan);
  plan.spec.deadline = deadline_of(plan.spec, std::max(recovery.stated > Nanos{} ? recovery.outage_limit : Nanos{}, plan.target->claims().rejoin_time));
  if (auto planned = plan_backend(plan); !planned) return planned.error();
  if (auto planned = plan_nodes(plan); !planned) return planned.error();
  plan.client_nodes = plan.layout.topology().client_nodes();
  const NodePlacement placement = plan.hosts.empty() ? NodePlacement::kThisMachine : NodePlacement::kHosts;
  if (auto placed = plan.target->installation().place(placement); !placed) return placed.error();
  if (auto planned = plan_upgrade(plan, *info); !planned) return planned.error();
  plan_workers(plan);
  plan.all_clients = plan.clients();
  note_what_nobody_asks_for(plan);
  return plan;
}

}  // namespace

void give_retries_time(Plan& plan) {
  const Claims claims = plan.target->claims();
  if (claims.safe_retries && plan.spec.op_timeout == TestSpec{}.op_timeout)
    plan.spec.op_timeout = std::max(seconds(3), time_scale(claims) * 4);
}

Result<Plan> make_trial_plan(const TestSpec& spec, const TargetInfo* loaded) {
  auto plan = plan_target(spec, loaded);
  if (!plan) return plan;
  for (const auto& [path, value] : spec.set)
    if (path.starts_with(plan->spec.workload + "."))
      return unknown_name("setting", path, "the target's options (no workload is run)");
  plan->spec.nemesis = std::vector<FaultSpec>{};
  return plan;
}

Result<void> plan_load(Plan& plan) {
  plan.pacing.reset();
  plan.measuring = {};
  if (auto planned = plan_workload(plan); !planned) return planned;
  if (auto checked = check_fault_steps(plan); !checked) return checked;
  if (auto paced = plan_pacing(plan); !paced) return paced;
  plan_times(plan);
  return plan_measuring(plan);
}

Result<Plan> make_plan(const TestSpec& spec, const TargetInfo* loaded, const std::string& key_prefix) {
  if (spec.swarm) return plan_swarm(spec, loaded, key_prefix);
  auto planned = plan_target(spec, loaded);
  if (!planned) return planned.error();
  Plan plan = std::move(*planned);
  plan.key_prefix = key_prefix;
  if (auto found = resolve_workload(plan, plan.spec.workload); !found) return found.error();
  if (auto widened = widen_groups(plan, spec); !widened) return widened.error();
  if (auto faults = plan_faults(plan, spec.nemesis.has_value()); !faults) return faults.error();
  if (auto planned = plan_aging(plan); !planned) return planned.error();
  if (plan.fill.extra_time() > Nanos{}) plan.spec.deadline = std::max(plan.spec.deadline, deadline_of(spec, recovery_times(plan).outage_limit));
  if (auto planned = plan_load(plan); !planned) return planned.error();
  // Goals begin until half of the deadline, and a sequence may need several elections.
  if (plan.pacing && spec.deadline == TestSpec{}.deadline && !spec.deadline_is_flag)
    plan.spec.deadline = std::max(plan.spec.deadline, time_scale(plan.target->claims()) * 60 * std::ssize(plan.pacing->goals));
  // A soak's segments have probes even if the whole has none.
  plan.all_clients = plan.clients() + (plan.fill_clients_per_node() + (spec.soak ? 1 : 0)) * plan.client_node_count();
  note_limits(plan);
  if (auto planned = plan_beside(plan, loaded); !planned) return planned.error();
  return plan;
}

std::vector<int> Plan::nodes_of_workers(Worker end) const {
  std::vector<int> nodes;
  for (Worker client = 0; client < end; ++client) nodes.push_back(node_of(client));
  return nodes;
}

// Every other group has a held reader on each node, and the rest a held writer. So an old leader is
// asked after the routing clients have left it, and a new one before they have found it.
bool Plan::is_held(Worker client) const {
  const ClientPrograms* programs = target->client_programs();
  if (programs == nullptr || !programs->can_hold() || spec.measure || !spec.require.empty() || workload->follows_script())
    return false;
  if (client >= concurrency) return true;  // a probe is aimed at its node
  const int half = group_size / 2, place = client % group_size - client / group_size % 2 * half;
  return client_node_count() <= half && place >= 0 && place < client_node_count();
}

std::string Plan::faults_name() const {
  std::string name;
  for (const PlannedFault& fault : faults) {
    if (!name.empty()) name += "+";
    name += fault.nemesis->kind();
  }
  return name.empty() ? "none" : name;
}

}  // namespace assay
