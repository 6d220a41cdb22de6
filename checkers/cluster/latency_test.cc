#include "checkers/cluster/latency.h"

#include <gtest/gtest.h>

namespace assay {
namespace {

TEST(LatencyDistribution, QuantilesAreAtMostOnePercentTooHighAlsoAfterAMerge) {
  LatencyDistribution all, odd;
  for (int i = 1; i <= 1000; ++i) (i % 2 == 0 ? all : odd).add(microseconds(i));
  all.merge(odd);
  EXPECT_EQ(all.count(), 1000);
  for (const int rank : {1, 500, 950, 990, 1000}) {
    EXPECT_GE(all.quantile(rank / 1000.0), microseconds(rank));
    EXPECT_LE(all.quantile(rank / 1000.0), microseconds(rank) * 101 / 100);
  }
  EXPECT_EQ(all.max(), all.quantile(1));
}

TEST(LatencyDistribution, TakesTheExtremes) {
  LatencyDistribution latency;
  EXPECT_EQ(latency.quantile(0.5), Nanos{0});
  latency.add(Nanos{-5});
  latency.add(Nanos{0});
  latency.add(seconds(1'000'000));
  EXPECT_EQ(latency.quantile(0.5), Nanos{1});
  EXPECT_NEAR(to_seconds(latency.max()), 1.005e6, 0.005e6);
}

}  // namespace
}  // namespace assay
