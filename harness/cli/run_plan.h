// `assay run --plan`.
#pragma once

#include "harness/console.h"
#include "harness/plan/plan.h"

namespace assay {

// Says what the run would do. With --json, also prints the header that its history would have.
void print_run_plan(const Plan& plan, Console& console);

}  // namespace assay
