// Looks up the faults of a spec, and checks that the backend has the power for each.
#pragma once

#include "harness/plan/plan.h"

namespace assay {

// chosen: by the user, for whom an impossible fault is an input error; otherwise it is left out.
Result<void> plan_faults(Plan& plan, bool chosen);

// The faults of a script, whose reader knows neither the backend nor the store.
Result<void> check_fault_steps(const Plan& plan);

// Whether a fault can have this shape in the planned cluster: else an input error.
Result<void> check_shape(const Plan& plan, const Nemesis& nemesis, const std::string& shape);

}  // namespace assay
