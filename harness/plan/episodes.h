// Plans the episodes of --episodes, and those of a script under a workload's load.
#pragma once

#include "harness/plan/spec.h"
#include "nemesis/schedule/episode_plan.h"
#include "workloads/workload.h"

namespace assay {

struct Plan;

inline constexpr const char* kAnyFault = "all";  // in --episodes

inline bool has_scripted_episodes(const TestSpec& spec) {
  return !spec.script.is_null() && !follows_script(spec.workload);
}
// Those of "nemesis", and then the others that its episodes begin.
std::vector<FaultSpec> faults_of_scripted(const TestSpec& spec);

// The one or two kinds in an entry of --episodes.
std::vector<std::string> kinds_in_pair(const std::string& entry);
// Drops the entries of --episodes that name a fault which the spec no longer has.
void keep_possible_episodes(TestSpec& spec);

// Call it when the faults are planned.
Result<EpisodePlan> plan_episodes(Plan& plan);

}  // namespace assay
