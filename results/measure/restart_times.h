// How long nodes took to return after they were started again.
#pragma once

#include "results/measure/performance.h"

namespace assay {

// Fills in `restarts` and `catch_ups`, for the starts after `begin`.
void measure_restarts(const History& history, Performance& performance);

}  // namespace assay
