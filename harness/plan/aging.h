// Plans the fill of a run, and the segments of a soak and of a restore. See docs/maintenance.md.
#pragma once

#include <deque>

#include "harness/plan/plan.h"

namespace assay {

// After the workload and the faults are chosen.
Result<void> plan_aging(Plan& plan);

// Whether its checker accounts for every revision of the store, or its steps for every request.
bool needs_own_store(const Plan& plan);

bool sets_one_key(Symbol op);
// After plan_load(). Otherwise the fill's ledger would miss some changes of the workload's keys.
bool has_only_plain_changes(const Plan& plan);

// A moment of the run's workload without faults, and the final audit. `number` counts the restores.
Result<Plan> plan_restored_segment(const Plan& run, int number, Nanos now);

// Plans the segments of a soak on one cluster. Pure.
class SoakPlanner {
 public:
  // The plan must outlive it.
  SoakPlanner(const Plan& whole, Nanos time) : whole_(whole), time_(time) {}

  // It begins at this age of the cluster. `tested` has the kinds of fault whose goal is met.
  Result<Plan> plan_segment(int64_t number, Nanos age, const std::set<std::string>& tested);

 private:
  std::set<const Nemesis*> deal(const Rng& rng, bool keeps_processes);
  std::set<const Nemesis*> deal_last(const Rng& rng, const std::set<std::string>& tested);

  const Plan& whole_;
  const Nanos time_;
  std::deque<const Nemesis*> deck_;
  std::set<const Nemesis*> spent_;
  int64_t fill_goal_ = -1;  // of the latest segment; 0 once the fill has stopped growing
};

}  // namespace assay
