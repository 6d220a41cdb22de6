// What a planned test case can show, and how long it should take.
#pragma once

#include "harness/plan/plan.h"
#include "results/assessment/evidence.h"

namespace assay {

RunPurpose purpose_of(const Plan& plan);

// A rough estimate, from start-up to the written report.
Nanos expected_duration(const Plan& plan);

// What else sets a test case apart, beside its items: its cluster size and settings.
std::set<std::string> variations_of(const TestSpec& asked, const Plan& plan);

}  // namespace assay
