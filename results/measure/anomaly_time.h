// When a run's first anomaly showed, and the thread stalls that may have caused it.
#pragma once

#include "checkers/checker.h"
#include "checkers/history/stalls.h"

namespace assay {

// The earliest complete witness, unexpected exit or violated invariant; kNever if there is none.
Nanos anomaly_time(const History& history, const Verdict& verdict);

// The stalls that had begun by then, one for each function, the likeliest cause first.
std::vector<RecordedStall> suspect_stalls(const History& history, const Verdict& verdict);

}  // namespace assay
