// The rows of a report that name the crash points before a failure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/history.h"

namespace assay::report {

inline constexpr std::string_view kFailedCallsRow = "failed calls";
inline constexpr std::string_view kCrashedAtRow = "crashed at", kRepeatPointRow = "to repeat";

// Pairs of a name and a text. Empty if no node crashed at a point before `failure`.
std::vector<std::pair<std::string, std::string>> crash_point_rows(const History& history,
                                                                  Nanos failure);

}  // namespace assay::report
