#include "harness/cli/watchdog.h"

#include <gtest/gtest.h>

#include <future>

namespace assay::watchdog_test {
namespace {

Limit limit_that_stops(const CheckLimits& limits) {
  std::promise<Limit> stopped;
  auto limit = stopped.get_future();
  const Watchdog watchdog(limits, [&](Limit reached) { stopped.set_value(reached); });
  return limit.get();
}

TEST(WatchdogTest, StopsACheckThatIgnoresItsLimits) {
  const std::atomic<bool> signalled = true;
  EXPECT_EQ(limit_that_stops({.interrupted = &signalled}), Limit::kSignal);
  EXPECT_EQ(limit_that_stops({.time = milliseconds(1), .time_includes_reading = true}),
            Limit::kTime);
  EXPECT_EQ(limit_that_stops({.memory_bytes = 1}), Limit::kMemory);
}

}  // namespace
}  // namespace assay::watchdog_test
