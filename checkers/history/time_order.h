// Puts a history in the order of its timestamps.
#pragma once

#include "checkers/history/history.h"

namespace assay {

// Intervals are closed, as in Porcupine: an operation that starts at the time at which another ends
// is concurrent with it. At each instant, one process keeps the order of its own operations; more
// would force an order between processes that the times do not show. An operation that overlaps
// another of its process gets a new process number, with a warning. Indexes are dropped.
//
// An input error if a client operation lacks a time or ends before it starts.
Result<History> sorted_by_time(const History& history);
Result<History> sorted_by_time(History&& history);  // spares the copy

inline constexpr Nanos kReturnsLast{INT64_MAX - 1};

// The same lines with the earliest time subtracted from all times. kReturnsLast becomes the time
// just after all others.
History starting_at_zero(const History& history);

}  // namespace assay
