// What a Redis server says of itself (INFO).
//
// A sample has a role and the primary that the node follows; no term, since the servers know of no
// elections: two that take themselves for the primary at one moment are what Redis promises. No
// applied index either: after a failover one replication offset may stand for two histories.
#pragma once

#include <string_view>

#include "targets/adapters/redis/redis_connection.h"

namespace assay {

// Target::status.
void fetch_redis_status(Loop& loop, const Layout& layout, const NodeInfo& node, Callback<Value> done,
                        const RedisAccess& access = {});

// Its answer as a status. An error while it loads its data, and for
// what is no such text.
Result<Value> redis_status_of(const Layout& layout, const NodeInfo& node, std::string_view info);

}  // namespace assay
