#include "checkers/history/stalls.h"

#include <gtest/gtest.h>

#include "checkers/testing/test_history.h"
#include "checkers/timeline/owed.h"

namespace assay {
namespace {

History history_with_stalls() {
  return history_of(
      R"(
    nemesis info start-thread-stall {"shape":"all"} time=1s
    nemesis info start-thread-stall {"victims":["n1"],"installed":true} time=1s
    observer info stall {"node":"n1","function":"snapshot","offset":76,"for":400000000,"rare":true} time=2s
    observer info stall {"node":"n1","function":"read","for":5000000} time=2500ms
    observer info stall {"node":"n1","function":"read","for":5000000} time=2600ms
    observer info stall {"node":"n1","function":"exit","for":60000000000} time=20s
    nemesis info stop-thread-stall time=21s
    nemesis info stop-thread-stall {"healed":true,"bit":true} time=21s
    observer info phase {"phase":"end"} time=30s)",
      R"({"nodes":["n1"],"fault_traits":{"thread-stall":{"effect":"thread-stall"}}})");
}

TEST(Stalls, ExcuseSlownessOnlyWhileTheyLast) {
  const History history = history_with_stalls();
  std::vector<int64_t> bounds;
  for (const OwedSpan& span : owed(history.header(), Topology(history.header()),
                                   cluster_timeline(history), OwedService::kWrites))
    bounds.insert(bounds.end(), {to_ms(span.begin), to_ms(span.end)});
  EXPECT_EQ(bounds, (std::vector<int64_t>{0, 2000, 2605, 20'000, 21'000, 30'000}));
}

}  // namespace
}  // namespace assay
