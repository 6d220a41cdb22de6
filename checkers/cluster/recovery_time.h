// How long a correct store may take to serve requests again, given its own timeouts.
#pragma once

#include <algorithm>

#include "checkers/history/vocabulary.h"

namespace assay {

inline constexpr Nanos kDefaultGapMax = seconds(5);

// Failure detection, a few split votes with randomized timeouts, and catching up.
inline Nanos failover_allowed(const Timing& timing) { return timing.election_timeout_min * 10; }

// A request that was lost during the failover occupies its client until it times out.
inline Nanos gap_allowed(const Timing& timing) {
  constexpr Nanos kFailoverMin = seconds(4);
  return std::max(kFailoverMin, failover_allowed(timing)) + timing.op_timeout;
}

}  // namespace assay
