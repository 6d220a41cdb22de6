// Where a history comes from. One set of rules judges them all, but asks of each only what it can
// have recorded.
#pragma once

#include <cstdint>

#include "checkers/history/history.h"

namespace assay {

// Histories, requests and certificates record this as "rules". Raise it when the same runs would
// give another verdict, so that `assay verify` can tell an older certificate from an edited one.
inline constexpr int64_t kRules = 9;

// Another tool recorded it, or somebody wrote it by hand.
inline bool is_foreign(const HistoryHeader& header) {
  return !header.raw["spec"].is_object() && header.raw["rules"].is_null();
}

// A history without one is held only to its model.
inline bool names_workload(const HistoryHeader& header) { return !header.workload.empty(); }

// Whether the run waited for the store after its last heal, and then asked every node.
inline bool records_recovery_check(const HistoryHeader& header) {
  constexpr int64_t kFirstRules = 4;
  return header.raw.int_or("rules", 0) >= kFirstRules;
}

}  // namespace assay
