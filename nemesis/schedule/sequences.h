// Fault sequences: several faults in an order that follows the store's observed state. Each leads
// to a situation in which replicated stores are known to go wrong, and is named after it. They use
// only client answers and the reported leader, so they work on any store.
#pragma once

#include <string_view>
#include <vector>

#include "nemesis/schedule/steps.h"

namespace assay {

enum class SequenceNeeds : uint8_t {
  kLeader,  // and three nodes
  kPartition,
  kCrash,
  kPause,
  kDelay,
  kDiskError,
  kDiskDelay,
  kCorruption,
  kMembership,
  kCustomFault,
  kCompaction,
  kProbes,
  kSafeRetries,
  kPowerLoss,
  kConflicts,
  kSpareNode,  // that may be away: a follower, or any node of a store that is always available
};

struct FaultSequence {
  std::string_view name;
  std::string_view summary;
  std::vector<SequenceNeeds> needs;
  void (*write)(Steps&);    // whatever it leaves in force is healed afterwards
  bool on_request = false;  // too long to run unless it is named
  // Its reads race with a leader's timers, so the one attempt of a case with many sequences is too
  // few.
  bool tests_leases = false;

  bool tests_retries() const;  // so its requests must outlast an election
  bool makes_conflicts() const;
  bool possible(const SequenceMeans& means) const;
  std::string needs_text() const;
};

const std::vector<FaultSequence>& all_sequences();
const FaultSequence* find_sequence(std::string_view name);  // nullptr when there is none

}  // namespace assay
