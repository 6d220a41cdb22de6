// A goal, and the way in which the pacer pursues it.
#pragma once

#include <vector>

#include "checkers/claims/goals.h"

namespace assay {

enum class GoalKind : uint8_t {
  kPartition,
  kSequence,
  kScript,
  kPair,
  kAnyPair,
  // Of single faults. Other episodes often achieve these, so they wait until time runs short.
  kAlone,
  kLeader,  // or, if none is known, each node
  kEveryNode,
};

struct PacedGoal : Goal {
  GoalKind kind = GoalKind::kAlone;
  size_t index = 0;  // among the run's partitions, sequences, scripts, pairs or faults

  bool is_single_fault() const { return kind >= GoalKind::kAlone; }
};

}  // namespace assay
