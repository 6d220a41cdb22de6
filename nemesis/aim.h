// Which group of a cluster a fault strikes. A shape may name it, as in "shard.leader".
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/rng.h"
#include "targets/api/cluster.h"

namespace assay {

struct Aim {
  int group = 0;
  std::string shape;       // without the group
  bool is_global = false;  // the shape reaches beyond one group, so `group` is only the main one

  // With the group's own name, which leaves nothing to draw.
  std::string text(const Topology& topology) const;
};

// Draws among the groups that the shape allows, within reach. Draws nothing in a cluster
// without groups.
Aim take_aim(std::string_view shape, const Cluster& cluster, const Reach& reach, Rng& rng);

// For Reach::in_turn: the first group with a node that is not upgraded yet.
std::optional<int> group_in_turn(const Cluster& cluster, const Reach& reach);

// The shape without its group. An input error if there is no such group within reach.
Result<std::string> shape_within_group(std::string_view shape, const Topology& topology,
                                       const Reach& reach);

// Both directions of the links in a shape such as "router/config" or "n1+n2/shard2"; nothing for
// any other shape.
std::optional<std::vector<Cut>> links_between_sides(std::string_view shape,
                                                    const Topology& topology);

// Extends cuts within a group to the cluster. Stateless nodes reach both sides, so that clients
// can meet a stale leader. All others side with the best-connected node, which in a tie is not
// `outcast`: they may be the ones who decide on a failover.
std::vector<Cut> with_other_groups(std::vector<Cut> cuts, const Topology& topology, int outcast);

}  // namespace assay
