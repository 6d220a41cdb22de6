#include "checkers/cluster/latency.h"

#include <algorithm>
#include <cmath>

namespace assay {

void LatencyDistribution::add(Nanos latency, int64_t times) {
  constexpr double kBucketRatio = 1.01;
  const double index =
      std::log(static_cast<double>(std::max<int64_t>(1, latency.count))) / std::log(kBucketRatio);
  Bucket& bucket = buckets_[static_cast<int>(std::ceil(index))];
  bucket.count += times;
  bucket.largest = std::max(bucket.largest, latency);
  count_ += times;
}

void LatencyDistribution::merge(const LatencyDistribution& other) {
  for (const auto& [index, bucket] : other.buckets_) add(bucket.largest, bucket.count);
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
