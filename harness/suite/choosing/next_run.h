// The whole policy of a suite. Pure: the same records give the same answer, so --resume needs
// nothing else.
#pragma once

#include <optional>

#include "harness/suite/choosing/suite_state.h"

namespace assay {

// Nothing if no run is to start until another has ended.
std::optional<PlannedRun> next_run(const TestPlan& plan, const Records& records, TimeLeft time);

// Whether the suite is to end at once, and stop what runs.
bool must_stop(const TestPlan& plan, const Records& records);

}  // namespace assay
