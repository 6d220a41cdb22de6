// Decides whether a run's faults are paced by observation, and which fault sequences it uses.
#pragma once

#include <vector>

#include "harness/plan/goals.h"
#include "nemesis/schedule/episode_plan.h"
#include "nemesis/schedule/partition_deck.h"
#include "nemesis/schedule/sequences.h"

namespace assay {

struct Plan;

struct Pacing {
  SequenceMeans means;
  std::vector<const FaultSequence*> sequences;
  std::vector<PartitionCard> partitions;  // of --all-partitions
  int probes = 0;                         // client workers behind the workload's, for aimed reads
  EpisodePlan episodes = {};
  std::vector<PacedGoal> goals;
};

// Sets plan.pacing, or leaves it empty for fixed timing. Call it when faults and workload are
// planned. An unknown sequence is an input error.
Result<void> plan_pacing(Plan& plan);

SequenceMeans sequence_means(const Plan& plan);

}  // namespace assay
