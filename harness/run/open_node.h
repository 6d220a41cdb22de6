// One node of a plan comes into being: its agent, here or on its host, and its folder.
#pragma once

#include "harness/plan/plan.h"
#include "results/stored/store.h"
#include "targets/backends/process/ssh/remote_node.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay {

class RealLoop;

// The node of that index, with its folder made; `data` in it is the daemon's. No daemon is started.
// bin_dir is empty where it is that of the layout.
void open_node(RealLoop& loop, const ClusterPlan& plan, const RunFolder& folder, int index, const NodeClusterOptions::Hooks& hooks,
               Node::Done<RemoteNode> done);

}  // namespace assay
