// What a planned test case can show, and how long it should take.
#pragma once

#include "harness/plan/plan.h"
#include "results/assessment/evidence.h"

namespace assay {

inline constexpr int64_t kSimulatedSpeed = 100;  // roughly, against real time

// An option that is named after an operation turns it off.
bool can_omit(const Workload& workload, std::string_view operation);
RunPurpose purpose_of(const Plan& plan);

// A rough estimate, from start-up to the written report.
Nanos expected_duration(const Plan& plan);

Nanos expected_episode(const Plan& plan);  // of a paced run, in the store's time

}  // namespace assay
