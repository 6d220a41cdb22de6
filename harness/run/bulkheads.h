// Keeps the clients from all waiting for one shard, which would leave the others without load.
#pragma once

#include <vector>

#include "checkers/claims/topology.h"
#include "workloads/gen/generator.h"

namespace assay {

// While a shard does not answer, only a few clients of each node wait for it. Its other operations
// are neither sent nor recorded, and `load` sees them refused. Responses tell which shard has a
// key. Without shards, this returns `load`.
Gen with_bulkheads(const Topology& topology, std::vector<int> node_of_worker, Gen load);

}  // namespace assay
