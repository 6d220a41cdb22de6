// Enforces hard limits on the time and resident memory of this process, and a signal. The checkers
// watch their budget themselves and normally stop first; this covers everything else, such as a
// read that blocks.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <thread>

#include "checkers/foreign/checking.h"

namespace assay {

enum class Limit : uint8_t { kTime, kMemory, kSignal };

class Watchdog {
 public:
  // `stop` is called on another thread once a limit is passed, and must end the process.
  // The checkers get a margin to stop by themselves and say how far they got.
  Watchdog(const CheckLimits& limits, std::function<void(Limit)> stop);
  ~Watchdog();  // does not return if `stop` has been called
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

 private:
  void watch(const CheckLimits& limits, const std::function<void(Limit)>& stop);

  std::mutex mutex_;
  std::condition_variable changed_;
  bool finished_ = false;
  std::thread thread_;
};

}  // namespace assay
