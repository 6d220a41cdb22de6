// Turns all that a spec names into the goals of its run.
#pragma once

#include "nemesis/schedule/paced_goal.h"

namespace assay {

struct Plan;
class Nemesis;

// Call it when the rest of plan.pacing is planned.
std::vector<PacedGoal> plan_goals(const Plan& plan);

// For GoalKind::kAlone or kLeader. Fixed timing tests every fault alone, and aims none.
bool has_goal(const Plan& plan, GoalKind kind, const Nemesis& nemesis);

}  // namespace assay
