// The drawings of comparison.html, as SVG. Empty if there is nothing to draw.
#pragma once

#include "results/measure/comparison.h"

namespace assay::report {

// Latency by percentile over all repetitions, one curve per target.
std::string latency_distributions(const TargetComparison& comparison, const std::string& scope);
// Each target's first run of the scenario on common axes, with the faults shaded.
std::string throughput_timelines(const TargetComparison& comparison, const std::string& scenario);
std::string load_curves(const TargetComparison& comparison, Nanos LoadPoint::*latency);

}  // namespace assay::report
