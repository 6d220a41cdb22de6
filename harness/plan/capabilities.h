// What each backend can do with a target, known before anything starts.
#pragma once

#include "harness/plan/plan.h"
#include "nemesis/fault_site.h"
#include "targets/backends/sim/program.h"

namespace assay {

// Refuses a target or an option that the spec's backend cannot run, and reads its settings.
Result<void> plan_backend(Plan& plan);

// Call it when the nodes and the upgrade are planned.
Powers powers_of(const Plan& plan);
FaultSite fault_site(const Plan& plan);
// Nemesis::reach, without the groups in which this target cannot suffer the fault.
Reach reach_in(const Plan& plan, const Nemesis& nemesis);
std::vector<NodeGroup> groups_with_membership(const Plan& plan);  // and with enough nodes for it

const sim::Program& simulated_program(const ClusterPlan& plan);  // of a simulated plan
bool can_be_simulated(const Target& target);
Error not_simulated(const std::string& target);

// Whether the store must run under the tracer for this fault.
bool needs_tracer(const Nemesis& fault, const Plan& plan);
bool is_traced(const Plan& plan);

}  // namespace assay
