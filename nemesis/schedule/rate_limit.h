// Keeps the load below what the healthy store serves. A store with a standing queue times out after
// every fault, which says nothing about its recovery. Pure.
#pragma once

#include "checkers/base/time.h"

namespace assay {

class RateLimit {
 public:
  RateLimit(int64_t rate, int workers) : rate_(rate), workers_(workers) {}

  void set_time(Nanos now);
  void invoked() { ++open_; }
  void completed(bool served);
  void wrote_in(Nanos latency);

  // Since the last restart().
  bool is_overloaded() const;
  int64_t served_rate() const;
  void restart();

  void limit_to_served();
  int64_t limited(int64_t rate, bool is_burst = false) const;

 private:
  struct Window {
    Nanos length, waited;  // the latter by all clients
    int64_t served = 0;
  };

  const int64_t rate_;
  const int workers_;
  Nanos now_ = kNever;
  int open_ = 0;
  Window window_;
  int64_t capacity_ = 0;  // operations per second; 0: no limit
  int64_t writes_ = 0;
  Nanos write_time_;
};

}  // namespace assay
