#include "harness/cli/watchdog.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <fstream>

namespace assay {
namespace {

uint64_t resident_bytes() {
  uint64_t mapped = 0, resident = 0;
  std::ifstream("/proc/self/statm") >> mapped >> resident;
  return resident * static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace

Watchdog::Watchdog(const CheckLimits& limits, std::function<void(Limit)> stop)
    : thread_([this, limits, stop = std::move(stop)] { watch(limits, stop); }) {}

Watchdog::~Watchdog() {
  {
    const std::lock_guard lock(mutex_);
    finished_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void Watchdog::watch(const CheckLimits& limits, const std::function<void(Limit)>& stop) {
  constexpr Nanos kSignalMargin = seconds(2);
  const Nanos time = limits.time_includes_reading && limits.time < kNever / 2
                         ? std::max(limits.time + limits.time / 12, milliseconds(20))
                         : kNever;
  const uint64_t memory = limits.memory_bytes != 0 ? limits.memory_bytes : most_of_memory();
  const uint64_t memory_bytes = memory + memory / 20;
  Nanos unsignalled;
  // The next look comes before a process that touches pages at this rate could pass the limit.
  constexpr uint64_t kBytesPerNanosecond = 8;
  const auto start = std::chrono::steady_clock::now();
  std::unique_lock lock(mutex_);
  while (!finished_) {
    const Nanos elapsed{std::chrono::nanoseconds(std::chrono::steady_clock::now() - start).count()};
    const Nanos time_left = time - elapsed;
    if (limits.interrupted == nullptr || !*limits.interrupted) unsignalled = elapsed;
    if (elapsed - unsignalled > kSignalMargin) return stop(Limit::kSignal);
    if (time_left <= Nanos{0}) return stop(Limit::kTime);
    const uint64_t resident = resident_bytes();
    if (resident > memory_bytes) return stop(Limit::kMemory);
    const Nanos room{static_cast<int64_t>((memory_bytes - resident) / kBytesPerNanosecond)};
    const Nanos pause = std::min(time_left, std::clamp(room, microseconds(200), milliseconds(200)));
    changed_.wait_for(lock, std::chrono::nanoseconds(pause.count));
  }
}

}  // namespace assay
