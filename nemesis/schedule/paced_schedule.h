// The schedule of a run without fixed fault timing: one fault or fault sequence at a time, each
// held until its effect has been observed, the next begun when the store has recovered.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "nemesis/nemesis.h"
#include "nemesis/schedule/episode.h"
#include "nemesis/schedule/episode_plan.h"
#include "nemesis/schedule/paced_goal.h"
#include "nemesis/schedule/partition_deck.h"
#include "nemesis/schedule/sequences.h"

namespace assay {

struct PacedFault {
  std::string kind;
  FaultPattern pattern;
  Worker lane = 0;
  bool takes_nodes = false;  // as in Nemesis
  bool silent = false;       // as in FaultTraits
  Reach reach = {};          // as in Nemesis
};

struct PacedOptions {
  TrafficOptions traffic;
  std::vector<PacedFault> faults;
  std::set<std::string> first_alone;  // these kinds run once before anything else
  SequenceMeans means;
  std::vector<const FaultSequence*> sequences;  // all of them possible
  std::vector<PartitionCard> partitions;
  std::vector<PacedGoal> goals;
  bool single_faults = true;  // are drawn beside the sequences
  Nanos tick;                 // as in EpisodeContext
  Nanos stall_limit;          // as in EpisodeContext
  OutageHold outage;
  // From the start of the load. It lasts past `time_limit`, but begins nothing after `latest`,
  // until no goal is open and `min_faults` episodes are complete.
  Nanos lead_in;
  Nanos time_limit;
  Nanos latest = kNever;
  int min_faults = 0;
  int max_faults = 0;     // overrides all of the above; 0: unlimited
  Nanos cutoff = kNever;  // from then on, only what the goals require begins
  std::function<void()> sample_now = [] {};
  // After each episode; the name is that of its sequence, partition card or fault kind.
  std::function<void(std::string_view name, const EpisodeResult&)> report =
      [](std::string_view, const EpisodeResult&) {};
  Value header;                       // of the history: the claims and the faults' traits
  const ClusterView* view = nullptr;  // must outlive the generator; may be null
  EpisodePlan episodes = {};          // they take turns with the sequences and single faults
  LogControl* logs = nullptr;         // of the cluster; may be null
  ComparisonControl comparison;
  std::function<bool()> must_wait = [] { return false; };  // before the next episode
  // When traffic.limit has lowered the load, with the rate that the store served.
  std::function<void(int64_t)> note_limit = [](int64_t) {};
  // Before each of those episodes.
  std::function<void(std::string_view name, const Value& script)> announce = [](std::string_view,
                                                                                const Value&) {};
};

// Load and faults over all workers. The cluster must outlive the generator.
Gen paced_schedule(const Cluster& cluster, PacedOptions options, Rng rng, Gen load);

}  // namespace assay
