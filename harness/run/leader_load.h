// The load of a store that accepts requests only on its leader.
//
// Workers stay on their nodes. Those of a node whose last answer was "not-leader" or "refused"
// mostly rest, so the operations go to the others: to the leader, and to a deposed one until it
// refuses. Resting nodes still share a tenth of the requests, which is how a new leader is found,
// and none rests while no node serves.
#pragma once

#include <vector>

#include "workloads/gen/generator.h"

namespace assay {

// `node_of_worker` has the node index of each of the load's workers.
Gen following_the_leader(std::vector<int> node_of_worker, int nodes, Gen load);

}  // namespace assay
