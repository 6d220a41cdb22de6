#include "harness/plan/capabilities.h"

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "nemesis/faults/clock.h"
#include "nemesis/networks.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

std::string why_no_membership(const Plan& plan) {
  if (plan.target->membership() == nullptr)
    return fmt::format(
        "the target {} cannot change its members (a description needs \"membership\" commands)",
        plan.target->name());
  if (groups_with_membership(plan).empty())
    return plan.layout.groups.empty()
               ? "it needs at least three nodes"
               : R"(it needs at least three nodes in a group with "membership")";
  return plan.has_proxies() ? "with --net loopback, a member has a different address for each peer"
                            : "";
}

FaultNetwork fault_network(const Plan& plan) {
  if (plan.is_simulated()) return FaultNetwork::kSimulated;
  if (plan.has_proxies()) return FaultNetwork::kProxies;
  return plan.has_packets() ? FaultNetwork::kPackets : FaultNetwork::kUncontrolled;
}

}  // namespace

Result<void> plan_backend(Plan& plan) {
  const TestSpec& spec = plan.spec;
  if (!plan.is_simulated()) return {};
  if (!can_be_simulated(*plan.target)) return not_simulated(spec.target);
  const std::pair<const char*, bool> needs_processes[] = {{"--hosts", !spec.hosts.empty()},
                                                          {"--leave-running", spec.leave_running},
                                                          {"--measure", spec.measure},
                                                          {"--require", !spec.require.empty()}};
  for (const auto& [flag, given] : needs_processes)
    if (given)
      return input_error(fmt::format("{}: expected --backend process, found --backend sim", flag));
  plan.spec.code_coverage = false;  // a certificate's real run must repeat here too
  auto settings = sim::read_settings(spec.set);
  if (!settings) return settings.error();
  plan.simulation = *settings;
  if (settings->bug == nullptr) return {};
  if (const TargetInfo* info = find_target(spec.target); info == nullptr || !info->planted_bugs)
    return input_error(fmt::format("sim.bug: expected --target raft, found {:?}", spec.target));
  plan.canaries.emplace_back("sim.bug");
  return {};
}

Powers powers_of(const Plan& plan) {
  if (!plan.starts_nodes) return {};
  Powers powers{.kill = true, .pause = true, .run = true, .faults = true};
  const auto rule_out = [&](FaultEffect effect, std::string why) {
    powers.absent[std::string(standard_nemesis(effect).kind())] = std::move(why);
  };
  const Claims claims = plan.target->claims();
  if (clock_method(claims, options_in(plan.spec.set, standard_nemesis(FaultEffect::kClock))) ==
      ClockSkew::kNone)
    rule_out(
        FaultEffect::kClock,
        R"(the target does not claim to tolerate a wrong clock (claim "clock": "auto", or --set clock.method=auto))");
  if (std::string why = why_no_membership(plan); !why.empty())
    rule_out(FaultEffect::kMembership, std::move(why));
  if (plan.upgrades.empty())
    rule_out(
        FaultEffect::kUpgrade,
        "it needs a new value for an option of the target, such as --set upgrade.program=FILE");
  if (claims.damage.empty() &&
      options_in(plan.spec.set, standard_nemesis(FaultEffect::kCorruption))["files"].empty())
    rule_out(FaultEffect::kCorruption,
             "the target claims to survive no damage to its files (claim \"damage\", or "
             "--set corruption.files=GLOB)");
  if (plan.layout.nodes.size() == 1)
    for (const OwnFault& fault : plan.target->custom_faults().faults())
      if (fault.is_action() && fault.victims == std::vector<std::string>{"leader"})
        powers.absent[fault.kind] = "an action on the leader needs at least two nodes";
  add_network_powers(fault_network(plan), plan.layout.nodes.size(), powers);
  return powers;
}

std::vector<NodeGroup> groups_with_membership(const Plan& plan) {
  std::vector<NodeGroup> groups = plan.layout.topology().groups();
  std::erase_if(groups, [&](const NodeGroup& group) {
    return group.size < 3 || plan.target->membership_of(group) == nullptr;
  });
  return groups;
}

Reach reach_in(const Plan& plan, const Nemesis& nemesis) {
  Reach reach = nemesis.reach();
  if (!reach.in_turn && &nemesis != &standard_nemesis(FaultEffect::kMembership)) return reach;
  for (const NodeGroup& group : reach.in_turn ? plan.upgraded_groups : groups_with_membership(plan))
    reach.groups.push_back(group.name);
  return reach;
}

FaultSite fault_site(const Plan& plan) {
  const Claims claims = plan.target->claims();
  FaultSite site{.damage = claims.damage,
                 .durable = claims.durable,
                 .proxies = plan.has_proxies(),
                 .simulated = plan.is_simulated()};
  if (plan.is_simulated()) site.message_types = simulated_program(plan).message_types();
  return site;
}

const sim::Program& simulated_program(const ClusterPlan& plan) {
  return sim::find_program(*plan.target->daemons());
}

bool can_be_simulated(const Target& target) {
  return target.daemons() != nullptr && !target.daemons()->simulated_program().empty();
}

Error not_simulated(const std::string& target) {
  return input_error(fmt::format(
      "--backend sim: expected a target that can be simulated (raft or naive), found {:?}",
      target));
}

bool needs_tracer(const Nemesis& fault, const Plan& plan) {
  return &fault == &standard_nemesis(FaultEffect::kThreadStall) ||
         (&fault == &standard_nemesis(FaultEffect::kClock) &&
          clock_method(plan.target->claims(), options_in(plan.spec.set, fault)) ==
              ClockSkew::kAuto);
}

bool is_traced(const Plan& plan) {
  return plan.starts_nodes && !plan.is_simulated() &&
         (plan.spec.code_coverage ||
          std::ranges::any_of(plan.faults, [&](const PlannedFault& fault) {
            return needs_tracer(*fault.nemesis, plan);
          }));
}

}  // namespace assay
