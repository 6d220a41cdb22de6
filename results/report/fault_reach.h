// The nodes that a report shows as hit by a fault.
#pragma once

#include <string>

#include "checkers/history/vocabulary.h"
#include "checkers/witness/affected_nodes.h"

namespace assay::report {

// "partition (halves) of n1, n2"
std::string fault_label(const FaultInterval& fault);

}  // namespace assay::report
