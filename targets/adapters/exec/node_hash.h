// Target::chain for a described store: the client program's operation "hash".
#pragma once

#include "targets/adapters/exec/client_pool.h"

namespace assay::exec {

// On the Loop's thread. Calls `done` once, with an error if there is no hash within `timeout`.
void fetch_node_hash(Loop& loop, ClientPool& pool, Nanos timeout, Callback<Value> done);

}  // namespace assay::exec
