// A spec with one thing changed, for draws, reruns and `assay shrink`. Some results may not be
// possible for the target, which planning them shows.
#pragma once

#include "harness/plan/plan.h"

namespace assay {

// Also drops the settings, episodes and steps of the other faults.
void keep_only_faults(TestSpec& spec, const std::vector<FaultSpec>& faults);
// Faults extend a run, so this one needs to be told how long its load lasts.
TestSpec without_faults(TestSpec spec, Nanos length);
Result<TestSpec> spec_on_ext4(TestSpec spec);
// Without code coverage, and without the faults that need the tracer.
Result<TestSpec> untraced_spec(TestSpec spec);

}  // namespace assay
