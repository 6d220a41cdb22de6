// Leaves triggers out of a test case. It is the one way to tell a run what not to do.
#pragma once

#include "harness/suite/suite.h"

namespace assay {

// Nothing if the spec has none of the triggers, or cannot run without them.
std::optional<TestSpec> spec_avoiding(const TestSpec& spec, const Triggers& triggers);

// Changes the spec of a run as it was written, and corrects what the run promises.
void avoid(const Triggers& triggers, PlannedRun& run);

}  // namespace assay
