#include "nemesis/schedule/rate_limit.h"

#include <algorithm>

namespace assay {

void RateLimit::set_time(Nanos now) {
  const Nanos passed = now - std::min(now, now_);
  window_.length += passed;
  window_.waited += passed * open_;
  now_ = now;
}

void RateLimit::completed(bool served) {
  --open_;
  window_.served += static_cast<int>(served);
}

// The store may only have been warming up. It serves at least what one client would get.
void RateLimit::wrote_in(Nanos latency) {
  constexpr int64_t kWritesPerEstimate = 20;
  if (capacity_ == 0) return;
  write_time_ += std::max(latency, microseconds(1));
  if (++writes_ < kWritesPerEstimate) return;
  capacity_ = std::max(capacity_, seconds(writes_) / write_time_);
  writes_ = 0;
  write_time_ = {};
}

// A workload that sends less than the rate by itself has no clients waiting.
bool RateLimit::is_overloaded() const {
  constexpr Nanos kQueuedLatency = milliseconds(100);
  return window_.waited * 4 > window_.length * workers_ &&
         window_.waited > kQueuedLatency * window_.served && served_rate() * 10 < rate_ * 9;
}

int64_t RateLimit::served_rate() const {
  return seconds(window_.served) / std::max(window_.length, milliseconds(1));
}

void RateLimit::restart() { window_ = {}; }

void RateLimit::limit_to_served() {
  constexpr int64_t kCapacityMin = 17;  // less would give a run no evidence
  capacity_ = std::max(served_rate(), kCapacityMin);
}

int64_t RateLimit::limited(int64_t rate, bool is_burst) const {
  constexpr int64_t kUsualPercent = 60, kBurstPercent = 90;
  return capacity_ == 0
             ? rate
             : std::min(rate, capacity_ * (is_burst ? kBurstPercent : kUsualPercent) / 100);
}

}  // namespace assay
