// Brings nodes into being for a plan: agents, addresses, links; the daemons are not started yet.
#pragma once

#include <memory>

#include "harness/plan/plan.h"
#include "results/stored/store.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay {

class RealLoop;

// Fills in the plan's layout (addresses, ports, folders).
void set_up_cluster(RealLoop& loop, ClusterPlan& plan, const RunFolder& folder,
                    NodeClusterOptions::Hooks hooks, Callback<std::unique_ptr<NodeCluster>> done);

// Instead of the above, for a target whose nodes run already.
Result<void> attach_to_cluster(ClusterPlan& plan, const RunFolder& folder);

}  // namespace assay
