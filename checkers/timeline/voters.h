// Who voted when, by the status samples of a whole history (docs/groups.md).
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "checkers/claims/topology.h"
#include "checkers/history/vocabulary.h"

namespace assay {

enum class Suffrage : uint8_t {
  kVoter,
  kLearner,  // has the log
  kSpare,    // need not have it
};
// By the node's own role; nothing if that does not tell.
std::optional<Suffrage> suffrage_of(const StatusSample& sample);

class VoterLog {
 public:
  VoterLog() = default;
  // A node that a membership change among `faults` has taken out is no sign of learners.
  VoterLog(const History& history, const std::vector<FaultInterval>& faults);

  // As FaultInterval::voters.
  std::vector<VoterRange> during(Nanos from, Nanos to) const;
  // Also makes the members of a change unknown if a node that it removed has joined again by
  // itself.
  void annotate(std::vector<FaultInterval>& faults) const;

 private:
  // Consecutive samples that list the same voters.
  struct Listing {
    uint64_t voters;
    Nanos first, last;
  };
  struct Group {
    uint64_t nodes = 0;
    std::vector<Listing> by_leaders, by_all;
    bool omits_members = false;           // some list does
    uint64_t voting = 0, not_voting = 0;  // by their own roles, at some time
  };

  std::vector<Group> groups_;
  std::set<Nanos> undone_;  // when those changes began
};

}  // namespace assay
