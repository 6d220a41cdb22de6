// What a header says about a history of another tool that ended before its time.
#pragma once

#include <string_view>

#include "checkers/history/history.h"

namespace assay {

// Why its test did not finish. The verdict is then at best unknown.
inline constexpr std::string_view kUnfinished = "unfinished";
// Its last operations are missing, so its last reads are not the final ones.
inline constexpr std::string_view kTruncated = "truncated";

inline bool is_truncated(const HistoryHeader& header) {
  return header.raw.bool_or(kTruncated, false);
}

}  // namespace assay
