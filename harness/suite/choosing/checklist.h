// The checklist: the runs that a certificate needs. A run that misses its goals leaves them open, a
// bounded number of times. That is the only kind of retry.
#pragma once

#include <optional>

#include "harness/suite/choosing/suite_state.h"

namespace assay {

// The first of the plan's that has not run, or has fallen short.
std::optional<PlannedRun> next_on_checklist(const SuiteState& suite);
// The shortest test case that serves a goal which the others have left open, and will not reach.
std::optional<PlannedRun> make_up_for_open_goal(const SuiteState& suite);

// The plan's runs that have yet to start, whatever the time.
std::vector<const PlannedRun*> waiting_on_checklist(const TestPlan& plan, const Records& records);

}  // namespace assay
