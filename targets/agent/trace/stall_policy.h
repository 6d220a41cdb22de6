// StallPolicy: decides which hits of breakpoints become stalls, and when a breakpoint is set again.
//
// A site that is hit soon after it was set is busy, and is set again ever later. Rare sites are
// thus nearly always set, and busy ones cost little. Each sort has its own share of the time. Pure.
#pragma once

#include "checkers/base/rng.h"
#include "checkers/base/time.h"

namespace assay::agent {

struct SiteHistory {
  bool is_own = true;  // of the store's code, and not of a dependency
  int stalls = 0;
  Nanos set_at = {}, hit_at = kNever;
  double runs = 0;  // an estimate of those beyond what rare code may have
  bool is_rare = true;
};

class StallPolicy {
 public:
  struct Decision {
    Nanos stall;  // zero: none
    Nanos rest;   // until the breakpoint is set again
  };

  // `aimed`: the user has chosen the sites, so all of them stall as often as time allows.
  explicit StallPolicy(bool aimed) : aimed_(aimed) {}

  void begin(Nanos now, Nanos shortest, Nanos longest, uint64_t seed);
  void end() { phase_ = Phase::kHealed; }
  // Breakpoints slow a store without being stalls, most of all one with many processes. So only so
  // many are set per second, and none while the store recovers.
  bool may_set_breakpoint(size_t processes, Nanos now);
  Decision hit(SiteHistory& site, Nanos now);

 private:
  enum class Phase : uint8_t { kLearning, kInForce, kHealed };

  Nanos choose_stall(const SiteHistory& site, Nanos now);
  Nanos draw_span();
  double uniform();

  const bool aimed_;
  Rng rng_{0};
  Phase phase_ = Phase::kLearning;
  Nanos breakpoints_paid_at_;
  Nanos shortest_, longest_;
  Nanos rare_paid_at_;  // when the stalls of rare sites will be within their share again
  Nanos busy_due_;      // no busy site stalls earlier
};

}  // namespace assay::agent
