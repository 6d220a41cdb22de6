// How the steps of an episode name nodes: "n2", "leader", "shard1.follower", or several joined by
// +.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "nemesis/schedule/traffic.h"
#include "targets/api/cluster.h"

namespace assay {

enum class NodeRole : uint8_t {
  // As the episode began, so that each means the same nodes in all of its steps.
  kLeader,  // any node, if none is known
  kFollower,
  kFollowers,
  kOne,
  kAll,       // without a group: of all groups
  kLeaders,   // of all groups that hold data
  kLaggards,  // the largest minority without the leader and the follower
              // As the step runs.
  kElected,   // a new candidate or leader, if there is one
  kLogger,    // of the line that a step waited for
};

// With a group's name, unless that is empty.
std::string selector_text(NodeRole role, const std::string& group = "");

// The group of its first part; an input error if it selects nothing in this cluster.
Result<int> group_of_selector(std::string_view selector, const Topology& topology);

// The nodes that have the roles in one episode.
class RoleHolders {
 public:
  RoleHolders(const Cluster& cluster, Rng& rng);

  NodeSet select(std::string_view selector) const;
  void set_logger(int node) { logger_ = {node}; }

 private:
  NodeSet holders(NodeRole role, int group) const;

  const Cluster& cluster_;
  std::vector<NodeSet> ranks_;  // by group: the leader, then the others at random
  NodeSet ones_;                // by group
  NodeSet logger_;
};

}  // namespace assay
