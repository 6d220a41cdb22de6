#include "results/significance.h"

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <numeric>

namespace assay {
namespace {

constexpr double kSignificanceLevel = 0.01;
constexpr int kSamplesPerTrimmed = 6;
constexpr double kSmallestRatio = 1.1;
constexpr double kLargestNoise = 2;      // an unproven ratio above this asks for more samples
constexpr double kSmallestNoise = 0.02;  // a few rounded samples can be equal by chance

// Yuen's trimmed mean: one stall of the machine must not hide a difference.
struct LogMean {
  LogMean(const Samples& samples, double resolution) {
    std::vector<double> logs(samples.size());
    std::ranges::transform(samples, logs.begin(), [=](const Measurement& sample) {
      return std::log(sample.value + resolution);
    });
    std::ranges::sort(logs);
    const ptrdiff_t size = std::ssize(logs), trimmed = size / kSamplesPerTrimmed;
    count = size - 2 * trimmed;
    mean = std::reduce(logs.begin() + trimmed, logs.end() - trimmed) / count;
    for (double& value : logs) value = std::clamp(value, logs[trimmed], logs[size - 1 - trimmed]);
    const double winsorized_mean = std::reduce(logs.begin(), logs.end()) / size;
    for (const double value : logs) variance += std::pow(value - winsorized_mean, 2) / (count - 1);
    variance = std::max(variance, kSmallestNoise * kSmallestNoise) / count;
  }
  double count = 0;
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
  return may_be_larger || effect >= std::log(kLargestNoise) ? Difference::kUndetermined
                                                            : Difference::kWithinNoise;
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
