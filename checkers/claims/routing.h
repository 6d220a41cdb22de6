// Which node and which shard served an operation. Behind a router, or with a client that routes,
// that is not the node that it was sent to, and only the response can say.
#pragma once

#include <vector>

#include "checkers/claims/topology.h"
#include "checkers/history/history.h"

namespace assay {

struct ServedBy {
  Symbol node, shard;  // by name; empty: not known
};
void note_served_by(const ServedBy& server, Op& completion);

// The group of the shard that a completion's further fields name, directly or by a node; or -1.
int named_shard(const Topology& topology, const Value& extra);

class Routing {
 public:
  explicit Routing(const HistoryHeader& header);

  // The node that certainly took the request; empty if that is not known.
  Symbol receiver(const Operation& op) const;
  // The node that the client itself was talking to in the end, which may be a router; likewise.
  Symbol contact(const Operation& op) const { return clients_route_ ? receiver(op) : op.node(); }
  // Whether a stale read may have come from another replica than that node.
  bool hides_replica(const Operation& op) const;
  // The group of each operation's shard, or -1. A response that names none, such as a timeout,
  // takes it from the other responses for its key.
  std::vector<int> shards(const History& history) const;

 private:
  Topology topology_;
  bool clients_route_;
};

}  // namespace assay
