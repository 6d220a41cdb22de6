// Whether two sets of samples differ by more than their noise.
#pragma once

#include "results/measure/figures.h"

namespace assay {

enum class Difference {
  kUndetermined,  // too few samples, or bounds that leave it open
  kWithinNoise,
  kLower,
  kHigher,
};

// Of the trimmed geometric means. Needs a sample of each; none counts as less than `resolution`.
struct Ratio {
  Ratio(const Samples& baseline, const Samples& other, double resolution);

  double estimate = 1;
  // Yuen's 99% confidence interval. It needs two samples of each.
  std::optional<std::pair<double, double>> interval;

  std::string text() const;  // "1.35x [1.20, 1.51]"
};

// A difference is at least 10%, and its interval does not contain 1.
Difference test_difference(const Samples& baseline, const Samples& other, double resolution);

struct Spread {
  Measurement min, median, max;
};
Spread spread_of(Samples samples);  // requires a sample
// The trimmed geometric mean, of which a Ratio is the quotient. The median where a sample is only a
// bound, or too small for a logarithm to mean anything.
Measurement typical_of(const Samples& samples, double resolution);

}  // namespace assay
