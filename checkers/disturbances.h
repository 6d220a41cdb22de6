// What the checks of leases and of keys that expire must allow for.
#pragma once

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/history/vocabulary.h"

namespace assay {

inline constexpr int64_t kClockTolerancePercent = 10;
inline constexpr int64_t kTtlMsMax = int64_t{1} << 40;

// Times at which a store's clocks or timers cannot be trusted.
class Disturbances {
 public:
  explicit Disturbances(const History& history) : faults_(outages(history)) {
    for (const HostStall& stall : host_stalls(history, seconds(1))) moments_.push_back(stall.end);
    std::map<Symbol, std::pair<int64_t, Symbol>> last;
    for (const StatusSample& sample : status_samples(history)) {
      const std::pair view(sample.term, sample.leader);
      if (std::exchange(last[sample.node], view) != view) moments_.push_back(sample.time);
    }
  }

  bool skews_clocks(Nanos from, Nanos to) const {
    return std::ranges::any_of(faults_, [&](const FaultInterval& fault) {
      return fault.effect == FaultEffect::kClock && fault.asked <= to && fault.healed_at >= from;
    });
  }
  // A new leader may start every lease's time again.
  bool any(Nanos from, Nanos to) const {
    const auto overlaps = [&](const FaultInterval& fault) {
      return fault.asked <= to && fault.healed_at >= from;
    };
    return std::ranges::any_of(faults_, overlaps) ||
           std::ranges::any_of(moments_, [&](Nanos time) { return time >= from && time <= to; });
  }

 private:
  const std::vector<FaultInterval> faults_;
  std::vector<Nanos> moments_;
};

}  // namespace assay
