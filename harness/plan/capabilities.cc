#include "harness/plan/capabilities.h"

#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

std::string why_no_membership(const Plan& plan) {
  if (plan.target->membership() == nullptr)
    return fmt::format(
        "the target {} cannot change its members (a description needs \"membership\" commands)",
        plan.target->name());
  if (plan.layout.nodes.size() < 3) return "it needs at least three nodes";
  return plan.has_proxies() ? "with --net loopback, a member has a different address for each peer"
                            : "";
}

void add_process_powers(const Plan& plan, Powers& powers) {
  powers.absent[kMessagesFault] = "it needs --backend sim";
  if (!(plan.has_packets() || plan.has_proxies()) || plan.layout.nodes.size() == 1) return;
  powers.cut = powers.delay = true;
  for (const char* kind : kProxyFaults) powers.absent[kind] = "it needs --net loopback";
  for (const char* kind : kPacketFaults)
    powers.absent[kind] = "the proxies of --net loopback forward byte streams, not packets";
  if (plan.has_proxies()) {
    powers.links = {std::begin(kProxyFaults), std::end(kProxyFaults)};
  } else {
    powers.links = {std::begin(kPacketFaults), std::end(kPacketFaults)};
  }
  for (const std::string& kind : powers.links) powers.absent.erase(kind);
}

void add_simulator_powers(const Plan& plan, Powers& powers) {
  for (const char* kind : {"rate", "reset", "disconnect", "stall"})
    powers.absent[kind] = "the simulator has messages, not connections (use --nemesis messages)";
  for (const char* kind : {"starve", "memory-limit"})
    powers.absent[kind] = "the simulator does not model CPU time or memory";
  if (plan.layout.nodes.size() == 1) return;
  powers.cut = powers.delay = powers.messages = true;
  powers.links = {"loss"};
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
  // Hours of simulated time are cheap, and the default deadline is meant for real ones.
  if (spec.deadline == TestSpec{}.deadline)
    plan.spec.deadline = std::max(spec.deadline, spec.time_limit + spec.deadline / 2);
  auto settings = sim::read_settings(spec.set);
  if (!settings) return settings.error();
  plan.simulation = *settings;
  if (settings->bug == Bug::kNone) return {};
  if (plan.target->name() != "raft")
    return input_error(fmt::format("sim.bug: expected --target raft, found {:?}", spec.target));
  plan.canaries.emplace_back("sim.bug");
  return {};
}

Powers powers_of(const Plan& plan) {
  if (!plan.starts_nodes) return {};
  Powers powers{.kill = true, .pause = true, .run = true, .faults = true};
  const std::string clock = plan.target->claims().clock;
  if (clock.starts_with("no: "))
    powers.absent["clock"] =
        "the clock of " + plan.spec.target + " cannot be skewed: " + clock.substr(4);
  if (std::string why = why_no_membership(plan); !why.empty())
    powers.absent[std::string(kMembershipFault)] = std::move(why);
  if (!plan.upgraded)
    powers.absent[std::string(kUpgradeFault)] =
        "it needs a new value for an option of the target, such as --set upgrade.program=FILE";
  if (const auto files = plan.spec.set.find(kCorruptionFiles);
      plan.target->claims().checked_log.empty() &&
      (files == plan.spec.set.end() || files->second.empty()))
    powers.absent[std::string(kCorruptionFault)] = fmt::format(
        "it needs the names of the store's log files (--set {}=GLOB)", kCorruptionFiles);
  plan.is_simulated() ? add_simulator_powers(plan, powers) : add_process_powers(plan, powers);
  return powers;
}

FaultSite fault_site(const Plan& plan) {
  FaultSite site{.claims = plan.target->claims(), .proxies = plan.has_proxies()};
  if (plan.is_simulated()) site.message_types = simulated_program(plan).message_types();
  return site;
}

const sim::Program& simulated_program(const Plan& plan) {
  return sim::find_program(plan.target->daemons()->simulated_program());
}

bool can_be_simulated(const Target& target) {
  return target.daemons() != nullptr && !target.daemons()->simulated_program().empty();
}

Error not_simulated(const std::string& target) {
  return input_error(fmt::format(
      "--backend sim: expected a target that can be simulated (raft or naive), found {:?}",
      target));
}

}  // namespace assay
