// For tests of a race, which one run may miss.
#pragma once

#include <cmath>
#include <functional>
#include <iostream>
#include <string>

#include "harness/e2e/program.h"
#include "harness/exit_code.h"

namespace assay::e2e {

// The race occurred in `hits` of so many measured runs.
struct RaceRate {
  int hits, runs;

  // Enough for one miss in 10,000 tests. Laplace's rule keeps a few lucky runs from counting as
  // certainty.
  int runs_needed() const {
    const double miss = (runs - hits + 1.0) / (runs + 2);
    return static_cast<int>(std::ceil(std::log(1e-4) / std::log(miss)));
  }
};

inline bool found_nothing(const Ended& run) {
  return run.code == kExitValid || run.code == kExitVacuous;
}

// Runs with the seeds 1, 2, ... while the runs miss the race, and returns the last one. Any other
// result, such as a harness failure or another violation, goes to the test's assertions at once.
inline Ended run_until_race(RaceRate rate, const std::function<Ended(const std::string& seed)>& run,
                            const std::function<bool(const Ended&)>& missed = found_nothing) {
  for (int seed = 1;; ++seed) {
    Ended ended = run(std::to_string(seed));
    if (!missed(ended)) return ended;
    std::cout << "run " << seed << " of at most " << rate.runs_needed() << " missed the race\n";
    if (seed >= rate.runs_needed()) return ended;
  }
}

}  // namespace assay::e2e
