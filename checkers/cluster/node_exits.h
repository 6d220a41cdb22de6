// What the node-exits checker shares with reports.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay {

// Whether this log line makes a run invalid. `faults` are the history's fault intervals.
bool is_fatal_finding(const History& history, const std::vector<FaultInterval>& faults,
                      const LogLine& log);

// Of a line in JSON only its message, without its stack; any other line as it is.
std::string log_message(std::string_view line);
// For people. The error often says why, but varies too much for a fingerprint.
std::string log_message_and_error(std::string_view line);

}  // namespace assay
