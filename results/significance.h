// Whether two sets of samples differ by more than their noise.
#pragma once

#include "results/figures.h"

namespace assay {

enum class Difference {
  kUndetermined,  // too few samples, or bounds that leave it open
  kWithinNoise,
  kLower,
  kHigher,
};

// Of `other` against `baseline`: Yuen's t-test on logarithms at the 1% level, and at least 10%.
// `resolution` is added to every sample, so that zeros have a logarithm.
Difference test_difference(const Samples& baseline, const Samples& other, double resolution);

struct Spread {
  Measurement min, median, max;
};
Spread spread_of(Samples samples);  // requires a sample

}  // namespace assay
