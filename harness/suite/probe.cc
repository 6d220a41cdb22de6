#include "harness/suite/probe.h"

#include <unistd.h>

#include "checkers/history/formatting.h"
#include "harness/plan/plan.h"
#include "harness/run/examine.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

Result<std::vector<Diagnosis>> examine_machines(CertifyRequest& request, const Target& target,
                                                Console& console) {
  const ExamineOptions options{.bin_dir = request.bin_dir,
                               .run_id = fmt::format("probe-{}", ::getpid())};
  if (!request.hosts.empty()) {
    auto hosts = read_hosts(request.hosts);
    if (!hosts) return hosts.error();
    if (request.nodes) hosts->resize(*request.nodes);
    return examine_hosts(options, *hosts);
  }
  if (request.net.empty() || request.net == "private") {
    const auto sandboxed = examine_in_private_world(options);
    if (sandboxed) return std::vector{*sandboxed};
    if (!request.net.empty()) return sandboxed.error();
    request.net =
        target.daemons() == nullptr || target.daemons()->no_routes().empty() ? "loopback" : "host";
    console.note(fmt::format("using --net {}: {}", request.net, sandboxed.error().message));
  }
  return std::vector{examine_here(options, false)};
}

}  // namespace

Result<void> probe_machines(CertifyRequest& request, Console& console) {
  const auto plan = make_trial_plan(target_spec(request));
  if (!plan) return plan.error();
  if (plan->is_simulated()) return {};
  const auto machines = examine_machines(request, *plan->target, console);
  if (!machines) return machines.error();
  for (const Diagnosis& machine : *machines) {
    if (!machine.unavailable_faults) {
      const Prerequisite* obstacle = machine.obstacle();
      return environment_error(
          fmt::format("{}: {}", machine.machine,
                      obstacle != nullptr ? obstacle->text : "the agent does not answer"));
    }
    auto faults = *machine.unavailable_faults;
    if (plan->target->claims().clock == ClockSkew::kLibfaketime)
      for (const Prerequisite& found : machine.prerequisites)
        if (found.what == "clock faults" && found.outcome == Prerequisite::Outcome::kFails)
          faults.emplace(standard_nemesis(FaultEffect::kClock).kind(), found.text);
    for (const auto& [fault, why] : faults)
      request.unavailable_faults.emplace(
          fault, fmt::format("not possible on {}: {}", machine.machine, why));
  }
  return {};
}

}  // namespace assay
