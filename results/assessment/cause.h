// What a failure needs, judged by the runs that showed it and those that did not. Pure.
//
// A hypothesis is a set of triggers, of which each failed run has met one. It says that such runs
// fail at some unknown rate, and that no others do. So it is the likelier, the fewer runs met it
// and passed. The empty hypothesis says that any run can fail.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "results/assessment/evidence.h"

namespace assay {

struct Hypothesis {
  Triggers triggers;
  int64_t met = 0, not_met = 0;  // clusters that looked for the failure
};

struct Cause {
  int64_t failed = 0;              // clusters
  std::vector<Hypothesis> likely;  // the likeliest first
  // The narrowest one that almost certainly includes the real trigger. That takes two runs that
  // failed, and one without the triggers that did not.
  std::optional<Hypothesis> proven;
  std::optional<Hypothesis> presumed;  // that, or else one that more likely includes it than not
};

// The failure as it showed in one run.
struct Occurrence {
  const RunEvidence* run;
  const RunFinding* finding;

  bool is_before_faults() const { return run->precedes_all_faults(*finding); }
};

// `seen` points into `runs`, and begins with the failure's example.
Cause cause_of(std::span<const Occurrence> seen, std::span<const RunEvidence> runs);

}  // namespace assay
