// What the node-exits checker shares with reports.
#pragma once

#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay {

// Whether this log line makes a run invalid. `faults` are the history's fault intervals.
bool is_fatal_finding(const History& history, const std::vector<FaultInterval>& faults,
                      const LogLine& log);

}  // namespace assay
