// The nodes that a report shows as hit by a fault.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay::report {

// A fault of links names both ends of every link as victims, which is usually the whole cluster.
// Of those, this returns the nodes that are left without a majority, or all if there is none.
std::vector<Symbol> affected_nodes(const FaultInterval& fault);

// "partition (halves) of n1, n2"
std::string fault_label(const FaultInterval& fault);

}  // namespace assay::report
