// The one computation of latency quantiles, for verdicts, pages and comparisons.
#pragma once

#include <cstdint>
#include <map>

#include "checkers/base/time.h"

namespace assay {

// Latencies in buckets 1% wide, so that its size does not depend on the length of a run.
class LatencyDistribution {
 public:
  struct Bucket {
    int64_t count = 0;
    Nanos largest;  // that it can hold
  };

  void add(Nanos latency, int64_t times = 1);
  void merge(const LatencyDistribution& other);

  int64_t count() const { return count_; }
  // By nearest rank, rounded up by at most 1%; 0 if empty. Certificates store the exact result.
  Nanos quantile(double q) const;
  Nanos max() const { return quantile(1); }
  const std::map<int, Bucket>& buckets() const { return buckets_; }  // fastest first

 private:
  std::map<int, Bucket> buckets_;
  int64_t count_ = 0;
};

}  // namespace assay
