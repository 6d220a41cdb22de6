// Leaves triggers out of a test case. It is the one way to tell a run what not to do.
#pragma once

#include "harness/suite/suite.h"

namespace assay {

// Nothing if the spec has none of the triggers, or cannot run without them.
std::optional<TestSpec> spec_avoiding(const TestSpec& spec, const Triggers& triggers);

// Replaces what the cell avoids, and corrects what it promises. Its spec stays as it was written,
// because that identifies the test case.
void set_avoided(const Triggers& triggers, SuiteCell& cell);

}  // namespace assay
