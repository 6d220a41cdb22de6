// What a paced run exists for. The plan lists the goals, the pacer pursues them, and the coverage
// checker holds the history to them (docs/reference/faults.md).
#pragma once

#include <map>

#include "checkers/claims/item_id.h"

namespace assay {

// A run is vacuous if it did not attempt a required goal, or did not achieve an essential one.
enum class GoalNeed : uint8_t { kIfTime, kRequired, kEssential };
inline constexpr const char* kGoalNeedNames[] = {"if-time", "required", "essential"};

struct Goal {
  ItemId item;
  int tries = 1;
  GoalNeed need = GoalNeed::kRequired;
  int times = 1;
};

struct GoalTally {
  int attempted = 0, achieved = 0;

  void add(bool reached) {
    ++attempted;
    achieved += static_cast<int>(reached);
  }
};
using GoalTallies = std::map<ItemId, GoalTally>;

// In a header, the goals; in an "episode" line, the items that the episode attempted.
inline constexpr const char* kGoals = "goals";

}  // namespace assay
