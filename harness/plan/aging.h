// Plans the fill of a run, and the segments of a soak. See docs/aging.md.
#pragma once

#include <deque>

#include "harness/plan/plan.h"

namespace assay {

// After the workload and the faults are chosen.
Result<void> plan_aging(Plan& plan);

// Chooses the faults of each segment. Pure.
class SoakPlanner {
 public:
  explicit SoakPlanner(Plan& plan) : plan_(plan), asked_(plan.spec) {}

  // Changes the plan to that of the next segment, which begins at this age of the cluster.
  Result<void> plan_segment(Nanos age);
  bool is_last() const { return is_last_; }
  // The size that the fill should have in that segment; 0 once it has stopped growing.
  int64_t fill_goal() const { return fill_goal_; }

 private:
  std::set<const Nemesis*> deal(bool keeps_processes);

  Plan& plan_;
  const TestSpec asked_;
  std::deque<const Nemesis*> deck_;
  std::set<const Nemesis*> spent_;
  bool is_last_ = false;
  int64_t fill_goal_ = 0;
};

}  // namespace assay
