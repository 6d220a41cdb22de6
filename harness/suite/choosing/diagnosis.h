// Diagnosis: a failed run again with one thing changed, where that can change the verdict or the
// report. Such a run can add a failure, but is evidence for no guarantee.
#pragma once

#include <optional>

#include "harness/suite/choosing/suite_state.h"

namespace assay {

// Of the tracer, while the verdict depends on it (tracer_trials.h).
std::optional<PlannedRun> trial_that_decides(const SuiteState& suite);
// After a portability warning, the test case runs within the store's claims and on ext4, so that a
// bug which does not need the harsher fault still counts.
std::optional<PlannedRun> rerun_within_claims(const SuiteState& suite);
// Whether a failure needs the disk model, or the tracer.
std::optional<PlannedRun> rerun_that_explains(const SuiteState& suite);

// Nothing if the target cannot run `spec`. The first keeps the spec's seed.
std::optional<PlannedRun> control_run(const TestPlan& plan, const PlannedRun& original,
                                      TestSpec spec, Control control, int number);
std::string control_id(const PlannedRun& original, Control control, int number);

}  // namespace assay
