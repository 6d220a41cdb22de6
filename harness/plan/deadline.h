// The deadline of a whole run.
#pragma once

#include "results/spec/test_spec.h"

namespace assay {

// The spec's own, or else one that fits its time limit and outages of `outage_limit`.
Nanos deadline_of(const TestSpec& spec, Nanos outage_limit = {});

// Empty unless the deadline cuts the load short.
std::string deadline_warning(const TestSpec& spec);

}  // namespace assay
