// Target::chain for a described store: the client program's operation "hash".
#pragma once

#include "targets/adapters/exec/connector.h"

namespace assay::exec {

// On the Loop's thread. Calls `done` once, with an error if there is no hash within `timeout`.
void fetch_node_hash(Loop& loop, Connector& connector, const NodeInfo& node, Nanos timeout,
                     Callback<Value> done);

}  // namespace assay::exec
