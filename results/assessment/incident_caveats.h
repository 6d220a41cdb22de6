// The part of a certificate's verdict line that tells the runs' incidents.
#pragma once

#include <span>
#include <string>

#include "results/assessment/evidence.h"

namespace assay {

// Clauses that each begin with "; ", or nothing.
std::string incident_caveats(std::span<const RunEvidence> runs);
// The first of them, without "; "; empty unless many requests failed after the last heal.
std::string worst_error_rate(std::span<const RunEvidence> runs);

}  // namespace assay
