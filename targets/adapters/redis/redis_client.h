// The Client of target "redis", and what an answer of Redis means.
//
// A value is stored as its JSON text; null is stored as absence (writing it deletes). Operations:
// read, write, delete, and cas, which compares the stored text in one script on the server. There
// are no revisions: a guarded change is refused.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>

#include "targets/api/target.h"
#include "targets/adapters/redis/redis_connection.h"

namespace assay {

struct RedisServer {
  NodeInfo node;
  RedisAccess access;
  std::string host = {};  // of a running cluster, as the user named it
};

struct RedisClientOptions {
  bool any_node_reads = false;  // else only a node that takes itself for the primary answers reads
  int wait = 0;                 // replicas that must have a change before it is ok
  int wait_ms = 800;            // that Redis has for it
  RedisAccess access = {};
  // By index, the nodes to which it follows MOVED and ASK. Every request goes to the client's own
  // node first, so that stale routing tables are tested.
  std::vector<RedisServer> cluster = {};
};

inline constexpr const char* kRespProtocol = "RESP, with Lua scripts for read and cas";

// WAIT answers by then; the rest of the timeout is for the way.
inline int redis_wait_ms(Nanos op_timeout) {
  return static_cast<int>(std::max<int64_t>(1, to_ms(op_timeout) * 4 / 5));
}

// As Target::open_client wants it. The loop must outlive the client.
void open_redis_client(Loop& loop, const NodeInfo& node, const RedisClientOptions& options,
                       Callback<std::unique_ptr<Client>> done);

// --- The pure parts ------------------------------------------------------------------------------

// The completion of an operation that cannot be sent: it is guarded. Else none.
std::optional<Op> redis_refusal_of(const Op& op);

// What is sent for an operation without refusal. One that is not served aborts: a plan never has
// one.
RedisCommand redis_command_of(const Op& op, const RedisClientOptions& options);

// What became of it: the one place that decides between ok, fail and info. fail only if nothing
// was sent, or if Redis says so with an error that the table calls definite.
Op redis_completion_of(const Op& op, const RedisReply& reply);

// What became of a change that was done on its node, from the answer to the WAIT after it: ok, or
// unknown. Never a failure: the node has it, and may pass it on later.
Op redis_wait_completion_of(const Op& op, const RedisClientOptions& options,
                            const RedisReply& reply);

struct RedisRedirect {
  int node = 0;
  bool asks = false;  // the slot is migrating, so ASKING must precede the command
};
// Where the reply of node `from` leads; none if it is no redirect. A destination that is not a node
// of the cluster is an input error.
Result<std::optional<RedisRedirect>> redis_redirect_of(const RedisReply& reply, const NodeInfo& from,
                                                       const std::vector<RedisServer>& cluster);

// The table of targets/adapters/redis/README.md.
struct RedisErrorMeaning {
  std::string_view begins;  // of the error's text
  std::string_view cls;     // the operation's error class (targets/api/target.h)
  bool definite = false;    // the operation was never done and never will be
};
// The first row that fits. What the table does not know is not definite.
const RedisErrorMeaning& redis_meaning_of(std::string_view error);

}  // namespace assay
