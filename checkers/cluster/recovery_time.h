// How long a correct store may take to serve requests again, given its own timeouts.
#pragma once

#include <algorithm>

#include "checkers/history/vocabulary.h"

namespace assay {

inline constexpr Nanos kDefaultGapMax = seconds(5);

// Failure detection, a few split votes with randomized timeouts, and catching up.
inline Nanos failover_allowed(const Timing& timing) { return timing.election_timeout_min * 10; }

// What the target's claim or --recovery-time allows; 0: not stated.
inline Nanos stated_recovery_time(const HistoryHeader& header) {
  return {std::max<int64_t>(0, header.raw["timing"].int_or("recovery_time", 0))};
}

// A request that was lost during the failover occupies its client until it times out.
inline Nanos gap_allowed(const Timing& timing) {
  constexpr Nanos kFailoverMin = seconds(4);
  return std::max(kFailoverMin, failover_allowed(timing)) + timing.op_timeout;
}

// The longest outage that a history's store is allowed.
inline Nanos gap_max_of(const HistoryHeader& header) {
  return milliseconds(threshold_of(header, "gap_ms_max", to_ms(kDefaultGapMax)));
}

// How long the final audit may see no progress. One node may take longer than the store, because
// it has to catch up, and few stores show the progress of a snapshot.
inline Nanos audit_time(Nanos gap_max, Nanos op_timeout, Nanos rejoin_time = {}) {
  return std::max(std::max(gap_max, kDefaultGapMax) + seconds(5), rejoin_time) + op_timeout;
}
inline Nanos audit_time_of(const HistoryHeader& header) {
  return audit_time(gap_max_of(header), timing_of(header).op_timeout,
                    {header.raw["timing"].int_or("rejoin_time", 0)});
}

// A run waits this long for an outage to end, in order to measure it.
inline Nanos outage_limit(Nanos gap_max) {
  return gap_max + std::clamp(gap_max * 3, seconds(15), seconds(60));
}

}  // namespace assay
