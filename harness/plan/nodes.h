// Decides how many nodes a run has, and where they are.
#pragma once

#include "harness/plan/plan.h"

namespace assay {

Result<void> plan_nodes(Plan& plan);

}  // namespace assay
