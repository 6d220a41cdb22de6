#include "harness/plan/nodes.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "targets/api/secrets.h"

namespace assay {
namespace {

constexpr int kNodes = 5;

// As many of the hosts as --nodes asks for, in the file's order.
Result<void> plan_hosts(Plan& plan) {
  if (plan.spec.net != NetMode::kPrivate)
    return input_error("--net " + std::string(name_of(plan.spec.net)) +
                       " and --hosts cannot be used together");
  if (!plan.starts_nodes) return input_error("--hosts: " + plan.spec.target + " starts no nodes");
  auto hosts = read_hosts(plan.spec.hosts);
  if (!hosts) return hosts.error();
  const int known = static_cast<int>(hosts->size());
  const int wanted = plan.spec.nodes.value_or(known);
  if (wanted > known && plan.layout.groups.empty())
    return input_error("--nodes: " + plan.spec.hosts + " lists only " + std::to_string(known) +
                       " hosts, found " + std::to_string(wanted));
  hosts->resize(std::min(wanted, known));
  for (const Host& host : *hosts) {
    note_secrets(host.via);
    for (const auto& [name, value] : host.env) note_private(name, value);
  }
  plan.hosts = std::move(*hosts);
  plan.spec.nodes = wanted;
  for (int i = 0; i < wanted; ++i) {
    const Host& host = plan.hosts[i % known];
    plan.layout.nodes.push_back({.index = i,
                                 .name = wanted > known ? fmt::format("n{}", i + 1) : host.name,
                                 .address = host.address});
  }
  if (const std::string why = plan.obstacle_to_host_slots();
      plan.spec.host_slot > 0 && !why.empty())
    return input_error("--host-slot: " + why);
  return plan.target->daemons()->fits(wanted);
}

}  // namespace

std::string ClusterPlan::obstacle_to_host_slots() const {
  if (!target->daemons()->can_share_hosts())
    return fmt::format(R"({} may use ports of its own; a description can say "shares_hosts")",
                       target->name());
  if (spec.base_port) return "--base-port chooses other ports than those of a slot";
  return shares_hosts() ? "there are fewer hosts than nodes" : "";
}

Result<void> plan_nodes(Plan& plan) {
  const Daemons* daemons = plan.target->daemons();
  if (const ExistingCluster* existing = plan.target->existing_cluster())
    plan.layout.nodes = existing->running_nodes();
  plan.starts_nodes = daemons != nullptr;
  plan.in_process = !plan.starts_nodes && plan.layout.nodes.empty();
  plan.layout.bin_dir = plan.spec.bin_dir;
  if (daemons != nullptr) plan.layout.groups = daemons->groups();
  if (daemons != nullptr && !plan.layout.groups.empty()) {
    const int all = daemons->nodes_max(), asked = plan.spec.nodes.value_or(all);
    if (asked != all)
      return input_error(
          fmt::format("--nodes: expected {}, the nodes in the groups of {}, found {}", all,
                      plan.target->name(), asked));
    plan.spec.nodes = all;
  }
  if (!plan.spec.hosts.empty()) return plan_hosts(plan);
  if (plan.spec.host_slot > 0) return input_error("--host-slot needs --hosts");
  if (const int running = static_cast<int>(plan.layout.nodes.size()); running > 0) {
    if (plan.spec.nodes.value_or(running) != running) {
      return input_error("--nodes: expected " + std::to_string(running) +
                         ", the number of nodes configured for " + plan.spec.target + ", found " +
                         std::to_string(*plan.spec.nodes));
    }
    plan.spec.nodes = running;
    plan.spec.net = NetMode::kHost;  // they are not in a network of ours
    return {};
  }
  if (plan.has_proxies() && daemons != nullptr && !daemons->no_routes().empty())
    return input_error("--net loopback is not possible with " + plan.spec.target + ": " +
                       daemons->no_routes());
  const int count = plan.spec.nodes.value_or(
      daemons != nullptr ? std::min(kNodes, daemons->nodes_max()) : kNodes);
  plan.spec.nodes = count;
  for (int i = 0; i < count; ++i)
    plan.layout.nodes.push_back({.index = i, .name = "n" + std::to_string(i + 1)});
  return daemons != nullptr ? daemons->fits(count) : Result<void>();
}

}  // namespace assay
