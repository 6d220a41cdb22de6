#include "harness/suite/planning/probe.h"

#include <unistd.h>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/plan.h"
#include "harness/run/examine.h"
#include "nemesis/faults/clock.h"
#include "nemesis/selection.h"
#include "targets/agent/code/program_code.h"
#include "targets/agent/process/child.h"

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

// Skips env(1) and its arguments.
std::string program_in(const std::vector<std::string>& argv) {
  for (size_t i = 0; i < argv.size(); i += argv[i] == "-u" ? 2 : 1)
    if (argv[i] != "env" && !argv[i].starts_with('-') && argv[i].find('=') == std::string::npos)
      return argv[i];
  return "";
}

// Empty if some group starts a program with function names, or the description names the files.
std::string why_no_breakpoints(const Plan& plan) {
  if (!plan.starts_nodes || !plan.target->claims().code.empty()) return "";
  std::string why = "the store's program is not a file on this machine";
  const Topology topology = plan.layout.topology();
  for (const NodeGroup& group : topology.groups()) {
    const auto daemon = plan.target->daemons()->daemon(plan.layout, plan.layout.nodes[group.first]);
    if (!daemon || !daemon->view.image.empty() || group.type > reach_of(FaultEffect::kThreadStall))
      continue;
    const std::string program = program_in(daemon->server.empty() ? daemon->argv : daemon->server);
    const size_t slash = program.rfind('/');
    const auto code =
        agent::read_program_code(slash == std::string::npos ? agent::find_tool(program) : program,
                                 program.substr(slash + 1));
    if (code) return "";
    why = code.error().message;
  }
  return why + "; if the store's code is in other files, name them in claims.code";
}

// A script may run other files of these names, so this is only a warning.
void warn_of_stripped_code(const Plan& plan, Console& console) {
  if (!plan.starts_nodes || !plan.hosts.empty()) return;
  const auto daemon = plan.target->daemons()->daemon(plan.layout, plan.layout.nodes[0]);
  if (!daemon || !daemon->view.image.empty()) return;
  const auto path = daemon->env.find("PATH");
  std::string why;
  for (const Claims claims = plan.target->claims(); const std::string& name : claims.code) {
    const std::string file =
        name.starts_with('/')
            ? name
            : agent::find_tool(name, path == daemon->env.end() ? "" : path->second);
    if (access(file.c_str(), R_OK) != 0) return;
    const auto code = agent::read_program_code(file, file);
    if (code) return;
    why = code.error().message;
  }
  if (!why.empty())
    console.error(
        fmt::format("warning: claims.code: {}. If the nodes run this file, thread stalls will be "
                    "VACUOUS: add a debug file, or remove the claim",
                    why));
}

}  // namespace

Result<void> turn_off_tracing(CertifyRequest& request, const std::string& why) {
  auto plan = make_trial_plan(target_spec(request));
  if (!plan) return plan.error();
  plan->spec.set = request.settings;
  for (const Nemesis* fault : all_nemeses())
    if (needs_tracer(*fault, *plan)) request.unavailable_faults.emplace(fault->kind(), why);
  return {};
}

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
    const Nemesis& clock = standard_nemesis(FaultEffect::kClock);
    const ClockSkew method =
        clock_method(plan->target->claims(), options_in(request.settings, clock));
    // Nobody knows whether such a store would heed libfaketime, to which a single run falls back.
    const std::string needed = method == ClockSkew::kAuto          ? kVdsoPrerequisite
                               : method == ClockSkew::kLibfaketime ? "clock faults"
                                                                   : "";
    for (const Prerequisite& found : machine.prerequisites)
      if (found.what == needed && found.outcome == Prerequisite::Outcome::kFails)
        faults.emplace(clock.kind(), found.text);
    for (const auto& [fault, why] : faults)
      request.unavailable_faults.emplace(
          fault, fmt::format("not possible on {}: {}", machine.machine, why));
  }
  const Nemesis& stalls = standard_nemesis(FaultEffect::kThreadStall);
  if (const std::string why = why_no_breakpoints(*plan); !why.empty())
    request.unavailable_faults.emplace(stalls.kind(), why);
  if (!request.no_trace) warn_of_stripped_code(*plan, console);
  return request.no_trace ? turn_off_tracing(request, "--no-trace turns it off") : Result<void>();
}

}  // namespace assay
