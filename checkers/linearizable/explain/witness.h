// Witness: the few operations that show why a key cannot be explained.
//
// Found by weakening, never by deleting: observers are dropped, an acknowledged write or cas
// becomes one that may or may not have happened, and what lies before some moment is replaced by
// "whatever the state was". Each of these admits every order that the history admits, so that what
// is still impossible was impossible before. Deleting a write would not: it invents stale reads.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "checkers/linearizable/register/search.h"

namespace assay::linearizable {

struct Core {
  std::vector<uint32_t> ops;  // positions in KeyHistory::ops that cannot be weakened, by invocation
  // Nothing before this event of the problem is needed; 0: it rests on the initial value.
  uint32_t start = 0;
  uint32_t last = 0;    // the event that makes it impossible; later ones are not needed
  bool minimal = true;  // false: the budget ended first
};

struct ShrinkLimits {
  uint64_t work_max = 30'000'000;      // as SearchOptions::work_max, in all
  uint64_t work_max_once = 5'000'000;  // for one attempt
  std::function<bool()> exhausted;
};

// The limits for the n-th key of a history to be explained: the first few get most of the work.
inline ShrinkLimits limits_for_key(ShrinkLimits limits, size_t n) {
  if (n >= 5) limits.work_max /= 10, limits.work_max_once /= 10;
  return limits;
}

// Weakens ever smaller runs of the operations that must have happened. `try_weaker` gets a mark for
// each operation of `problem`, and replaces it and returns true if it stays impossible.
void weaken_in_runs(const auto& problem, const bool& is_out_of_budget, const auto& try_weaker) {
  std::vector<uint32_t> strong;
  const auto list_strong = [&] {
    strong.clear();
    for (uint32_t op = 0; op < problem.ops.size(); ++op)
      if (!problem.ops[op].optional) strong.push_back(op);
  };
  list_strong();
  for (size_t run = std::max<size_t>(strong.size() / 2, 1); !is_out_of_budget;) {
    bool changed = false;
    for (size_t i = 0; i < strong.size() && !is_out_of_budget;) {
      std::vector<uint8_t> marks(problem.ops.size());
      for (size_t j = i; j < std::min(i + run, strong.size()); ++j) marks[strong[j]] = 1;
      if (try_weaker(marks)) {
        list_strong();
        changed = true;
      } else {
        i += run;
      }
    }
    if (run == 1 && !changed) return;
    run = std::max<size_t>(run / 2, 1);
  }
}

// `event` is that of a SearchResult which proved the problem invalid.
Core shrink(const Problem& problem, uint32_t event, const ShrinkLimits& limits = {});

// Whether the events up to and including `last` are impossible; unknown where the budget ended.
// Looks near the last event first.
Outcome impossible_until(const Problem& problem, uint32_t last, const ShrinkLimits& limits = {});

}  // namespace assay::linearizable
