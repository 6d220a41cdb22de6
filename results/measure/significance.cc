#include "results/measure/significance.h"

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <numeric>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

constexpr double kSignificanceLevel = 0.01;
constexpr int kSamplesPerTrimmed = 6;
constexpr double kSmallestRatio = 1.1;
constexpr double kLargestNoise = 2;  // an interval that reaches this factor asks for more samples
constexpr double kSmallestNoise = 0.02;  // a few rounded samples can be equal by chance

// Yuen's trimmed mean: one stall of the machine must not hide a difference.
struct LogMean {
  LogMean(const Samples& samples, double resolution) {
    std::vector<double> logs(samples.size());
    std::ranges::transform(samples, logs.begin(), [=](const Measurement& sample) {
      return std::log(std::max(sample.value, resolution));
    });
    std::ranges::sort(logs);
    const ptrdiff_t size = std::ssize(logs), trimmed = size / kSamplesPerTrimmed;
    count = size - 2 * trimmed;
    mean = std::reduce(logs.begin() + trimmed, logs.end() - trimmed) / count;
    if (size < 2) return;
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

Ratio::Ratio(const Samples& baseline, const Samples& other, double resolution) {
  const LogMean a(baseline, resolution), b(other, resolution);
  estimate = std::exp(b.mean - a.mean);
  if (baseline.size() < 2 || other.size() < 2) return;
  const auto is_nothing = [=](const Measurement& sample) { return sample.value <= resolution; };
  interval = {1, 1};
  if (std::ranges::all_of(baseline, is_nothing) && std::ranges::all_of(other, is_nothing)) {
    estimate = 1;
    return;
  }
  const double variance = a.variance + b.variance;
  const boost::math::students_t distribution(
      variance * variance /
      (a.variance * a.variance / (a.count - 1) + b.variance * b.variance / (b.count - 1)));
  const double margin =
      std::exp(quantile(distribution, 1 - kSignificanceLevel / 2) * std::sqrt(variance));
  interval = {estimate / margin, estimate * margin};
}

std::string Ratio::text() const {
  const auto shown = [](double x) {
    return x >= 1e4 ? ">9999"
                    : fmt::format("{:.{}f}", x,
                                  x >= 100   ? 0
                                  : x >= 10  ? 1
                                  : x >= 0.1 ? 2
                                             : 3);
  };
  return shown(estimate) + "x" +
         (interval ? fmt::format(" [{}, {}]", shown(interval->first), shown(interval->second))
                   : "");
}

Difference test_difference(const Samples& baseline, const Samples& other, double resolution) {
  if (baseline.empty() || other.empty()) return Difference::kUndetermined;
  const Ratio ratio(baseline, other, resolution);
  if (!ratio.interval) return Difference::kUndetermined;
  const double effect = std::abs(std::log(ratio.estimate));
  const bool differs = effect >= std::log(kSmallestRatio) &&
                       (ratio.interval->first > 1 || ratio.interval->second < 1);

  const bool higher = ratio.estimate > 1;
  const Samples& low = higher ? baseline : other;
  const Samples& high = higher ? other : baseline;
  if (has_bound(low, ValueBound::kAtLeast) || has_bound(high, ValueBound::kAtMost))
    return Difference::kUndetermined;
  if (differs) return higher ? Difference::kHigher : Difference::kLower;
  const bool may_be_larger =
      has_bound(low, ValueBound::kAtMost) || has_bound(high, ValueBound::kAtLeast);
  const bool is_wide =
      ratio.interval->first <= 1 / kLargestNoise || ratio.interval->second >= kLargestNoise;
  return may_be_larger || is_wide ? Difference::kUndetermined : Difference::kWithinNoise;
}

Measurement typical_of(const Samples& samples, double resolution) {
  const Spread spread = spread_of(samples);
  const bool is_exact =
      !has_bound(samples, ValueBound::kAtLeast) && !has_bound(samples, ValueBound::kAtMost);
  if (!is_exact || spread.min.value < resolution || spread.min.value == spread.max.value)
    return spread.median;
  return {std::exp(LogMean(samples, resolution).mean)};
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
