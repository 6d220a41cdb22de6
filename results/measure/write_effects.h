// The parts of Performance that follow writes: when they stopped, were lost, or were not yet seen.
#pragma once

#include "results/measure/performance.h"

namespace assay {

// One for each fault that took effect and left a healthy majority, unless the workload paused.
std::vector<WriteGap> measure_write_gaps(const History& history, Nanos load_end);

// Acknowledged write probes that the most complete node lacks at the end.
std::optional<Measurement> count_lost_writes(const History& history);

// How long before a read began its value had certainly been overwritten. For registers only.
std::optional<Nanos> measure_staleness(const History& history);

}  // namespace assay
