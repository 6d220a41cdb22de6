// Which links a partition cuts: pure, so that tests see every shape for every size.
#pragma once

#include <string_view>
#include <vector>

#include "checkers/base/rng.h"
#include "nemesis/aim.h"
#include "targets/api/cluster.h"

namespace assay {

// Directed cuts of `shape` among n nodes; `leader` is -1 when none is known.
//   one               one node alone
//   leader            the leader alone (one at random while none is known)
//   halves            two groups, as equal as can be
//   majorities-ring   every node sees a majority, no two the same one (a bridge below 4 nodes)
//   bridge            two groups that see each other only through one node
//   one-way           one node hears nobody, or is heard by nobody
//   send-only         one node's messages leave, and none arrive; TCP's acknowledgements pass
//   receive-only      the reverse
std::vector<Cut> partition_cuts(std::string_view shape, int n, int leader, Rng& rng);

// A shape is laid over the nodes in a random order. Rank 0 is the single node, or is in the smaller
// half; the bridge has rank n / 2.
struct LeaderPlace {
  int node = -1;  // -1: there is none
  int rank = 0;
};
// As partition_cuts(), with the leader at a given rank. Not for the shapes leader and one-way.
std::vector<Cut> placed_partition_cuts(std::string_view shape, int n, LeaderPlace leader, Rng& rng);

// The links that a start operation lists ("links": [[from, to] …]), else those of its shape.
std::vector<Cut> links_of_fault(const Op& start, const Aim& aim, const Cluster& cluster, Rng& rng);

// Cuts between nodes that are numbered from 0, as cuts between the nodes of a group.
std::vector<Cut> in_group(std::vector<Cut> cuts, const NodeGroup& group);

// Every link from one node to another; -1 stands for any node.
std::vector<Cut> links_from_to(const Cluster& cluster, int from, int to);

// The nodes at which the links end, each once.
std::vector<int> receivers_of(const std::vector<Cut>& links);

}  // namespace assay
