#include "results/significance.h"

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>

namespace assay {
namespace {

constexpr double kSignificanceLevel = 0.01;
constexpr double kSmallestRatio = 1.1;
constexpr double kSmallestNoise = 0.02;  // a few rounded samples can be equal by chance

struct LogMean {
  LogMean(const Samples& samples, double resolution) : count(std::ssize(samples)) {
    for (const Measurement& sample : samples) mean += std::log(sample.value + resolution) / count;
    for (const Measurement& sample : samples)
      variance += std::pow(std::log(sample.value + resolution) - mean, 2) / (count - 1);
    variance = std::max(variance, kSmallestNoise * kSmallestNoise) / count;
  }
  double count;
  double mean = 0;
  double variance = 0;  // of the mean
};

bool has_bound(const Samples& samples, ValueBound bound) {
  return std::ranges::count(samples, bound, &Measurement::bound) > 0;
}

}  // namespace

Difference test_difference(const Samples& baseline, const Samples& other, double resolution) {
  if (baseline.size() < 2 || other.size() < 2) return Difference::kUndetermined;
  const LogMean a(baseline, resolution), b(other, resolution);
  const double variance = a.variance + b.variance;
  const boost::math::students_t distribution(
      variance * variance /
      (a.variance * a.variance / (a.count - 1) + b.variance * b.variance / (b.count - 1)));
  const double effect = std::abs(b.mean - a.mean);
  const bool differs = effect >= std::log(kSmallestRatio) &&
                       2 * cdf(distribution, -effect / std::sqrt(variance)) < kSignificanceLevel;

  const bool higher = b.mean > a.mean;
  const Samples& low = higher ? baseline : other;
  const Samples& high = higher ? other : baseline;
  if (has_bound(low, ValueBound::kAtLeast) || has_bound(high, ValueBound::kAtMost))
    return Difference::kUndetermined;
  if (differs) return higher ? Difference::kHigher : Difference::kLower;
  const bool may_be_larger =
      has_bound(low, ValueBound::kAtMost) || has_bound(high, ValueBound::kAtLeast);
  return may_be_larger ? Difference::kUndetermined : Difference::kWithinNoise;
}

Spread spread_of(Samples samples) {
  std::ranges::sort(
      samples, {}, [](const Measurement& sample) { return std::pair(sample.value, sample.bound); });
  const size_t middle = samples.size() / 2;
  Measurement median{(samples[(samples.size() - 1) / 2].value + samples[middle].value) / 2,
                     samples[middle].bound};
  for (size_t i = 0; i < middle; ++i)
    if (samples[i].bound == ValueBound::kAtLeast && median.bound == ValueBound::kExact)
      median.bound = ValueBound::kAtLeast;
  return {samples.front(), median, samples.back()};
}

}  // namespace assay
