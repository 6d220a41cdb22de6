// Plans the workloads that run beside that of a run (--beside).
#pragma once

#include "harness/plan/plan.h"

namespace assay {

// Why the plan's workload can have no other next to it; empty if it can.
std::string obstacle_to_company(const Plan& plan);

// The run as it would be with that workload alone.
TestSpec spec_for_workload(TestSpec spec, const std::string& workload);

// The same run with that workload, which is beside its own, as the first.
TestSpec spec_led_by(TestSpec spec, const std::string& workload);

// The last part of make_plan().
Result<void> plan_beside(Plan& plan, const TargetInfo* loaded);

}  // namespace assay
