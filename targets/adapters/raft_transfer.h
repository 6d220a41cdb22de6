// The driver's side of the action "transfer" of the bundled Raft store.
#pragma once

#include <string>
#include <vector>

#include "targets/api/target.h"

namespace assay {

// Asks nodes[from] to hand its leadership to the first of its followers that answers. Succeeds,
// with the evidence, once that follower is seen to lead. Calls `done` once, on the loop and within
// `timeout`, whatever happens to the nodes.
void transfer_raft_leadership(Loop& loop, std::vector<NodeInfo> nodes, int from, Nanos timeout,
                              Callback<std::string> done);

}  // namespace assay
