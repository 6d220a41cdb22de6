// Which build a repeated run tests. A spec has absolute paths, which may lead to another checkout.
#pragma once

#include "harness/console.h"
#include "harness/plan/plan.h"
#include "results/stored/store.h"

namespace assay {

// Prints the target, and how Assay, the host and the store's files differ from the stored run's.
Result<void> print_build_under_test(const RunFolder& stored, const Plan& plan, Console& console);

// An input error if the working directory has its own version of a file that the plan takes from
// elsewhere, as a second clone or work tree does.
Result<void> expect_this_checkout(const Plan& plan);

}  // namespace assay
