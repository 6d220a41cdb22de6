// The lines of the nodes' logs that stand out around a failure. Two lines count as the same if they
// differ only in paths, dates and words with digits.
#pragma once

#include <string>
#include <vector>

#include "checkers/base/time.h"

namespace assay {

// Each result reads "12.40 s n2: text", and they are in order of time.

// The last few kinds of line from `from` until just after `failure` that no valid run of the target
// beside this one has logged. None without such a run.
std::vector<std::string> lines_in_no_valid_run(const std::string& run_folder, Nanos from,
                                               Nanos failure);

// What the nodes began to log just before an outage ended.
std::vector<std::string> lines_that_end(const std::string& run_folder, Nanos begin, Nanos end);

}  // namespace assay
