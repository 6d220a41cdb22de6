// The nodes by which sentences and drawings name a fault.
#pragma once

#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay {

// A fault of links names both ends of every link as victims, which is usually the whole cluster.
// Of those, this returns the nodes that are left without a majority, or all if there is none.
std::vector<Symbol> affected_nodes(const FaultInterval& fault);

}  // namespace assay
