// The levels that say only which writes a read must not miss:
//
//   monotonic atomic view   those of a transaction that an earlier step has read from
//   read atomic             the same for any step; with session order, also the process's own
//   causal                  those of the reader's whole causal past
//
// A list shows directly whether it has a write. For registers, each such demand orders two
// versions, and the level holds if these orders and the dependencies are acyclic (Biswas and Enea,
// OOPSLA 2019).
#pragma once

#include "checkers/txn/anomalies.h"

namespace assay::txn {

inline constexpr std::string_view kFracturedRead = "fractured-read";

constexpr bool is_about_visibility(IsolationLevel level) {
  return level >= IsolationLevel::kMonotonicAtomicView && level <= IsolationLevel::kCausal;
}

// The evidence must have no anomaly that read committed forbids.
Outcome check_visibility(const Evidence& evidence, ConsistencyModel model, SearchLimit limit,
                         Anomaly& anomaly);

}  // namespace assay::txn
