// The names of counts (Verdict::counts) that are read from stored verdicts. They are part of the
// format; reports show labels instead.
#pragma once

#include <string>
#include <string_view>

namespace assay::count_name {

// Of the checker `availability`.
inline constexpr std::string_view kLongestGapMs = "longest gap ms";
inline constexpr std::string_view kLargestValuesStored = "values of the claimed size stored";
inline constexpr std::string_view kRequestsAfterRecovery = "requests after the recovery";
inline constexpr std::string_view kErrorsAfterRecovery = "errors after the recovery";
inline constexpr std::string_view kClientFailures = "operations ended by the client program";
// Of the checker `node-exits`; the name of a custom fault follows.
inline constexpr std::string_view kExitsDuring = "exits during ";
// Of the checker `actions`; the action's name follows. A fact of that name quotes the last call.
inline constexpr std::string_view kFailedCallsOf = "failed calls of ";

// Of the checker `stats`.
inline std::string median_us(std::string_view operation) {
  return std::string(operation) + " median us";
}

}  // namespace assay::count_name
