#include "results/measure/significance.h"

#include <gtest/gtest.h>

#include "checkers/base/rng.h"

namespace assay::significance_test {
namespace {

// The first of two followers to time out, and sometimes a split vote.
Samples failovers(Rng& rng, int count, int64_t timeout_ms) {
  const auto election = [&] {
    return timeout_ms + std::min(rng.between(0, timeout_ms), rng.between(0, timeout_ms));
  };
  Samples samples(count);
  for (Measurement& sample : samples) {
    sample.value = election() / 1e3;
    if (rng.chance(1, 50)) sample.value += election() / 1e3;
  }
  return samples;
}

TEST(Significance, NoiseIsRarelyCalledADifference) {
  Rng rng(1);
  for (const int count : {2, 3, 4, 12}) {
    int reported = 0;
    for (int i = 0; i < 2000; ++i) {
      const Samples baseline = failovers(rng, count, 300);
      const Difference seen = test_difference(baseline, failovers(rng, count, 300), 0);
      reported += seen == Difference::kLower || seen == Difference::kHigher;
    }
    EXPECT_LT(reported, 50) << count;
  }
}

TEST(Significance, ADoubledElectionTimeoutIsAlwaysReported) {
  Rng rng(2);
  for (int i = 0; i < 200; ++i) {
    const Samples baseline = failovers(rng, 24, 300);
    EXPECT_EQ(test_difference(baseline, failovers(rng, 12, 600), 0.025), Difference::kHigher);
  }
}

TEST(Significance, OneStallDoesNotHideADifference) {
  Rng rng(3);
  Samples baseline = failovers(rng, 9, 300);
  baseline[4].value = 8;
  EXPECT_EQ(test_difference(baseline, failovers(rng, 9, 600), 0.025), Difference::kHigher);
}

TEST(Significance, ALargeButUnprovenDifferenceIsNotNoise) {
  const Samples fast{Measurement{0.8}, Measurement{1.3}}, slow{Measurement{6.2}, Measurement{6.3}};
  EXPECT_EQ(test_difference(fast, slow, 0), Difference::kUndetermined);
}

TEST(Significance, EqualMeansWithAWideIntervalAreNotNoise) {
  const Samples scattered{Measurement{0.5}, Measurement{1}, Measurement{2}};
  EXPECT_EQ(test_difference(scattered, scattered, 0), Difference::kUndetermined);
}

TEST(Significance, ASmallSteadyShiftAndZerosAreNoise) {
  EXPECT_EQ(test_difference(Samples(20, {100}), Samples(20, {105}), 1), Difference::kWithinNoise);
  EXPECT_EQ(test_difference(Samples(4), Samples(4), 1), Difference::kWithinNoise);
}

TEST(Significance, ACensoredSampleCanOnlyProveThatItIsHigher) {
  const Samples censored(4, {3, ValueBound::kAtLeast});
  EXPECT_EQ(test_difference(Samples(4, {1}), censored, 0), Difference::kHigher);
  EXPECT_EQ(test_difference(Samples(4, {9}), censored, 0), Difference::kUndetermined);
}

}  // namespace
}  // namespace assay::significance_test
