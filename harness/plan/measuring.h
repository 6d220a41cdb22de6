// Measuring: what --measure and --require add to a run.
#pragma once

#include "checkers/base/error.h"

namespace assay {

struct Plan;

struct Measuring {
  bool open_loop = false;  // late operations queue up instead of being skipped
  int write_probes = 0;    // workers, equally many for each node
};

// Fills in plan.measuring, after the faults and their pacing. Errors are the user's input.
Result<void> plan_measuring(Plan& plan);

}  // namespace assay
