// Which sets of nodes are a quorum of each group, and which of them the faults leave healthy.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/claims/topology.h"
#include "checkers/history/vocabulary.h"

namespace assay {

// Sets of nodes are bit masks. Where the voters are uncertain, a set may neither hold a quorum nor
// lack one. The topology must outlive it.
class Quorums {
 public:
  Quorums(const Topology& topology, std::vector<VoterRange> voters);
  // By the voters and membership changes of the faults that overlap [from, to].
  Quorums(const Topology& topology, const std::vector<FaultInterval>& faults, Nanos from, Nanos to);

  bool hold(uint64_t nodes, int group) const;
  // In a group that does not vote, any one node might act alone.
  bool lack(uint64_t nodes, int group) const;
  // They hold one of every group, and one of them serves clients.
  bool suffice(uint64_t nodes) const;

 private:
  const Topology& topology_;
  std::vector<VoterRange> voters_;  // at least one for each group
};

std::vector<VoterRange> voters_under(const std::vector<FaultInterval>& faults, Nanos from,
                                     Nanos to);

// connected_majority() for a topology that may need fewer groups than the header's. `leaders` are
// by group, as far as they are known.
std::vector<Symbol> healthy_quorum(const HistoryHeader& header, const Topology& topology,
                                   const std::vector<FaultInterval>& faults, Nanos from, Nanos to,
                                   const std::vector<Symbol>& leaders = {});

}  // namespace assay
