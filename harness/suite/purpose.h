// What a planned test case can show, and how long it should take.
#pragma once

#include "harness/plan/plan.h"
#include "results/assessment/evidence.h"

namespace assay {

RunPurpose purpose_of(const Plan& plan);

// A rough estimate, from start-up to the written report.
Nanos expected_duration(const Plan& plan);

// A key for each thing that sets the run apart: its workload, size, faults, the sequences and roles
// that this target can use, and the settings of `asked`, the spec that it was planned from.
std::set<std::string> features_of(const TestSpec& asked, const Plan& plan);

}  // namespace assay
