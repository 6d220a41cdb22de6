// The clause of a headline that says what the nemesis had done to the node that served.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay::linearizable {

// "n2 had been isolated since 13.9 s and down from 14.2 s to 15.0 s"; empty if there is nothing to
// say. It names each kind of fault that hit the node from `since` until the operation returned.
// The operation must have times and a completion.
std::string node_faults_text(const History& history, const std::vector<FaultInterval>& faults,
                             const Operation& operation, Nanos since);

}  // namespace assay::linearizable
