// The waits between the last heal and the final reads. They last while the store makes progress.
#pragma once

#include <functional>
#include <vector>

#include "checkers/claims/topology.h"
#include "checkers/timeline/cluster_view.h"
#include "workloads/gen/generator.h"

namespace assay {

struct RecoveryWait {
  std::vector<Symbol> node_of_worker;
  int nodes = 0;
  Nanos usual;         // for every node to serve; some stores' followers never do
  ProgressWait audit;  // for a node that fails a kind of operation, or lags
  Nanos outage_limit;  // for a kind that no node serves, in order to measure the outage
  const ClusterView* view = nullptr;  // must outlive the generators
  // False if waiting is pointless, such as for a node that has crashed.
  std::function<bool()> can_recover = [] { return true; };
  bool leader_only = false;        // it has recovered once one node serves and all others refuse
  Topology topology = Topology();  // NOLINT(readability-redundant-member-init): explicit
  std::function<bool()> must_wait = [] { return false; };  // also if it has recovered
};

// The load, until every node and shard has served every kind of operation that it is asked for.
Gen until_recovered(RecoveryWait wait, Gen load);
// No load, until no node lags.
Gen until_caught_up(RecoveryWait wait);

// Ends `reads` once all their requests for `span` have failed and were futile, as on a crashed
// node.
Gen until_futile(std::function<bool(Worker)> is_futile, Nanos span, Gen reads);

}  // namespace assay
