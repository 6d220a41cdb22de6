// When a run's first anomaly showed.
#pragma once

#include "checkers/checker.h"

namespace assay {

// The earliest complete witness, unexpected exit or violated invariant; kNever if there is none.
Nanos anomaly_time(const History& history, const Verdict& verdict);

}  // namespace assay
