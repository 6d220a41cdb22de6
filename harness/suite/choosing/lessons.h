// What earlier runs teach a suite, so that one bug does not hide the others or use up the time.
#pragma once

#include <vector>

#include "harness/suite/choosing/suite_state.h"

namespace assay {

// The triggers of each known failure, and of each new one that has spoilt several runs and could
// show in this one.
std::vector<Triggers> lessons_for(const PlannedRun& run, const SuiteState& suite);

// The checklist leaves them all out, so that its goals can be decided.
void avoid_all(const SuiteState& suite, PlannedRun& run);
// The search leaves each out of most runs, but never of all: the next bug may need it too.
void avoid_most(const SuiteState& suite, PlannedRun& run);

// For TestSpec::covered: the points, pairs and audits that this suite or an earlier night has had,
// so that the run can aim at the others.
std::vector<std::string> covered_for(const TestSpec& spec, const Records& records,
                                     const CoveredSpaces& earlier_nights);

}  // namespace assay
