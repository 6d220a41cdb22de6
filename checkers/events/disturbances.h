// What the checks of leases and of keys that expire must allow for.
#pragma once

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/history/clock_offsets.h"
#include "checkers/history/vocabulary.h"

namespace assay {

inline constexpr int64_t kClockTolerancePercent = 10;
inline constexpr int64_t kTtlMsMax = int64_t{1} << 40;

// Times at which a store's clocks or timers cannot be trusted.
class Disturbances {
 public:
  explicit Disturbances(const History& history)
      : faults_(outages(history)), offsets_(clock_offsets(history)) {
    for (const HostStall& stall : host_stalls(history, seconds(1))) moments_.push_back(stall.end);
    std::map<Symbol, std::pair<int64_t, Symbol>> last;
    for (const StatusSample& sample : status_samples(history)) {
      const std::pair view(sample.term, sample.leader);
      if (std::exchange(last[sample.node], view) != view) moments_.push_back(sample.time);
    }
  }

  // By how much wrong clocks may have lengthened or shortened that time. A store may keep the
  // absolute time at which something expires, so the error outlasts the fault.
  Nanos clock_error(Nanos from, Nanos to) const {
    constexpr Nanos kAny = seconds(86'400), kBetweenSamples = seconds(1);
    Nanos error;
    for (const FaultInterval& fault : faults_) {
      if (fault.effect != FaultEffect::kClock || fault.asked > to || fault.healed_at < from)
        continue;
      Nanos low, high;
      for (const ClockOffset& sample : offsets_) {
        if (sample.time < fault.asked || sample.time > fault.healed_at) continue;
        low = std::clamp(sample.offset, Nanos{} - kAny, low);
        high = std::clamp(sample.offset, high, kAny);
      }
      error += low == high ? kAny : high - low + kBetweenSamples;
    }
    return error;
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
  const std::vector<ClockOffset> offsets_;
  std::vector<Nanos> moments_;
};

}  // namespace assay
