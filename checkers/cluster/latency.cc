#include "checkers/cluster/latency.h"

#include <algorithm>
#include <cmath>

namespace assay {

void LatencyDistribution::add(Nanos latency, int64_t times) {
  constexpr double kBucketRatio = 1.01;
  const double index = std::ceil(
      std::log(static_cast<double>(std::max<int64_t>(1, latency.count))) / std::log(kBucketRatio));
  Bucket& bucket = buckets_[static_cast<int>(index)];
  if (bucket.count == 0) bucket.largest = {std::llround(std::pow(kBucketRatio, index))};
  bucket.count += times;
  count_ += times;
}

void LatencyDistribution::merge(const LatencyDistribution& other) {
  for (const auto& [index, bucket] : other.buckets_)
    buckets_[index] = {buckets_[index].count + bucket.count, bucket.largest};
  count_ += other.count_;
}

Nanos LatencyDistribution::quantile(double q) const {
  int64_t seen = 0;
  for (const auto& [index, bucket] : buckets_) {
    seen += bucket.count;
    if (static_cast<double>(seen) >= q * static_cast<double>(count_)) return bucket.largest;
  }
  return {};
}

}  // namespace assay
