#include "targets/adapters/redis/redis_client.h"

#include "checkers/history/history_io.h"
#include "checkers/claims/routing.h"
#include "targets/asio/asio_loop.h"

namespace assay {
namespace {

using Fate = RedisReply::Fate;
using Kind = RedisReply::Kind;

// --- What is sent --------------------------------------------------------------------------------

// Redis 7 takes a script that begins so and has no flags for one that may write: a replica refuses
// it before it runs (READONLY), whatever it does.
constexpr const char* kReadScript = R"(#!lua
return redis.call('GET', KEYS[1]))";

// WAIT covers only what its connection has sent to the replicas, and a command that changes nothing
// sends nothing. So these scripts change the key even if it is as wanted already.
constexpr const char* kReplicatedDeleteScript = R"(#!lua
redis.call('SET', KEYS[1], '')
return redis.call('DEL', KEYS[1]))";

constexpr const char* kReplicatedAddScript = R"(#!lua
redis.call('SREM', KEYS[1], ARGV[1])
return redis.call('SADD', KEYS[1], ARGV[1]))";

// No JSON text is empty: the empty one stands for absence. An absent key is set before it is
// deleted, for WAIT.
constexpr const char* kCasScript = R"(#!lua
if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return 0 end
if ARGV[1] == '' or ARGV[2] ~= '' then redis.call('SET', KEYS[1], ARGV[2]) end
if ARGV[2] == '' then redis.call('DEL', KEYS[1]) end
return 1)";

constexpr const char* kTransferScript = R"(#!lua
redis.call('HINCRBY', KEYS[1], ARGV[1], -ARGV[3])
return redis.call('HINCRBY', KEYS[1], ARGV[2], ARGV[3]))";

// The body of a script that returns the result as JSON; null for any other operation.
const char* stock_read_script(Symbol call) {
  if (call == f::read_counter) return "return redis.call('GET', KEYS[1]) or '0'";
  if (call == f::read_set) return "return '[' .. table.concat(redis.call('SMEMBERS', KEYS[1]), ',') .. ']'";
  if (call != f::read_balances) return nullptr;
  return R"(local all, balances = redis.call('HGETALL', KEYS[1]), {}
for i = 1, #all, 2 do balances[all[i]] = tonumber(all[i + 1]) end
return cjson.encode(balances))";
}

bool only_reads(Symbol call) { return call == f::read || stock_read_script(call) != nullptr; }

std::string stored(const Value& value) { return value.is_null() ? "" : value.to_json(); }

// --- What comes back -----------------------------------------------------------------------------

// Redis looks at all of these before it executes a command, and at those of a script before the
// script runs (scriptPrepareForRun); a write inside a script that is refused ends ours, which has
// written nothing before.
constexpr RedisErrorMeaning kMeanings[] = {
    {"READONLY ", "not-leader", true},
    {"MOVED ", "not-leader", true},
    {"ASK ", "not-leader", true},
    {"MASTERDOWN ", "unavailable", true},
    {"LOADING ", "unavailable", true},
    {"CLUSTERDOWN ", "unavailable", true},
    {"NOREPLICAS ", "unavailable", true},
    {"MISCONF ", "unavailable", true},
    {"BUSY ", "unavailable", true},
    {"OOM ", "exhausted", true},
    {"ERR max number of clients reached", "unavailable", true},
    {"NOAUTH ", "denied", true},
    {"NOPERM ", "denied", true},
    {"WRONGPASS ", "denied", true},
    {"DENIED ", "denied", true},
    {"WRONGTYPE ", "invalid", true},
    {"NOSCRIPT ", "invalid", true},
    {"ERR unknown command", "invalid", true},
    {"ERR wrong number of arguments", "invalid", true},
    // A blocked command that was broken off, when the node became a replica.
    {"UNBLOCKED ", "unknown", false},
    {"", "unknown", false},
};

Op unknown(const Op& op, std::string_view cls, std::string text) {
  return complete(op, OpType::kInfo, {Symbol(cls), std::move(text), {}, {}});
}
Op failed(const Op& op, std::string_view cls, std::string text) {
  return complete(op, OpType::kFail, {Symbol(cls), std::move(text), {}, {}});
}
Op malformed(const Op& op) { return unknown(op, "malformed", "malformed response"); }

Op read_completion(const Op& op, const RedisReply& reply) {
  if (reply.kind != Kind::kNull && reply.kind != Kind::kString) return malformed(op);
  Op done = complete(op, OpType::kOk);
  done.value = Value();
  if (reply.kind == Kind::kNull) return done;
  // What others have stored there may be no JSON: then it is text.
  const auto value = parse_value(reply.text);
  done.value = value ? *value : Value(reply.text);
  return done;
}

Op cas_completion(const Op& op, const RedisReply& reply) {
  if (reply.kind != Kind::kInteger) return malformed(op);
  if (reply.integer == 0) return failed(op, "mismatch", "the value does not match");
  return reply.integer == 1 ? complete(op, OpType::kOk) : malformed(op);
}

Op change_completion(const Op& op, const RedisReply& reply) {
  const bool set = reply.kind == Kind::kStatus && reply.text == "OK";
  const bool deleted = reply.kind == Kind::kInteger;
  return set || deleted ? complete(op, OpType::kOk) : malformed(op);
}

// --- The client ----------------------------------------------------------------------------------

class RedisClient : public Client {
 public:
  RedisClient(Loop& loop, boost::asio::io_context& context, const NodeInfo& node,
              const RedisClientOptions& options)
      : loop_(loop), context_(context), home_(node.index), options_(options) {
    connections_.try_emplace(home_, context, node.address, node.client_port, options.access);
  }

  void invoke(const Op& op, std::function<void(Op)> done) override {
    if (auto refusal = redis_refusal_of(op)) {
      loop_.post([done = std::move(done), refusal = std::move(*refusal)] { done(refusal); });
      return;
    }
    send(op, home_, 0, std::move(done));
  }
  bool usable() const override {
    return std::ranges::none_of(connections_, [](const auto& to) { return to.second.has_broken(); });
  }

 private:
  using Done = std::function<void(Op)>;
  static constexpr int kRedirectsMax = 5;

  void send(const Op& op, int node, int redirects, Done done) {
    connections_.at(node).send(redis_command_of(op, options_), [=, this, done = std::move(done)](const RedisReply& reply) {
      if (!options_.cluster.empty()) {
        const auto redirect = redis_redirect_of(reply, options_.cluster[node].node, options_.cluster);
        if (!redirect) return done(failed(op, "invalid", redirect.error().message));
        if (const auto to = *redirect; to && redirects < kRedirectsMax) return follow(op, *to, redirects + 1, done);
      }
      Op completion = redis_completion_of(op, reply);
      const bool changed = completion.type == OpType::kOk && !only_reads(op.f);
      if (changed && options_.wait > 0) return wait(completion, node, done);
      // An error of the client's own node does not show that the key belongs there.
      const bool owns_key = redirects > 0 || (reply.fate == Fate::kAnswered && reply.kind != Kind::kError);
      done(owns_key ? served_by(node, std::move(completion)) : std::move(completion));
    });
  }

  void follow(const Op& op, RedisRedirect to, int redirects, const Done& done) {
    const auto& [node, access, host] = options_.cluster[to.node];
    auto& connection = connections_.try_emplace(to.node, context_, node.address, node.client_port, access).first->second;
    if (!to.asks) return send(op, to.node, redirects, done);
    // If this fails, the command is redirected again.
    connection.send({"ASKING"}, [=, this](const RedisReply&) { send(op, to.node, redirects, done); });
  }

  // On the connection of the change: Redis waits for what was written on this one.
  void wait(const Op& op, int node, const Done& done) {
    if (!connections_.at(node).is_open())
      return done(served_by(node, unknown(op, "reset", "the connection ended before WAIT")));
    connections_.at(node).send({"WAIT", std::to_string(options_.wait), std::to_string(options_.wait_ms)},
                               [=, this](const RedisReply& reply) {
                                 done(served_by(node, redis_wait_completion_of(op, options_, reply)));
                               });
  }

  Op served_by(int node, Op completion) const {
    if (!options_.cluster.empty()) note_served_by({.node = Symbol(options_.cluster[node].node.name)}, completion);
    return completion;
  }

  Loop& loop_;
  boost::asio::io_context& context_;
  const int home_;
  std::map<int, RedisConnection> connections_;  // by node
  const RedisClientOptions options_;
};

}  // namespace

std::optional<Op> redis_refusal_of(const Op& op) {
  if (op.f == f::read || op.expected.none()) return std::nullopt;
  return failed(op, "invalid", "Redis has no revisions to compare");
}

RedisCommand redis_command_of(const Op& op, const RedisClientOptions& options) {
  const std::string key(op.key.text());
  if (op.f == f::read) {
    if (options.any_node_reads) return {"GET", key};
    return {"EVAL", kReadScript, "1", key};
  }
  if (op.f == f::cas) {
    const auto& values = op.value.as_array();
    return {"EVAL", kCasScript, "1", key, stored(values[0]), stored(values[1])};
  }
  if (const char* script = stock_read_script(op.f))
    return {"EVAL", std::string(options.any_node_reads ? "#!lua flags=no-writes\n" : "#!lua\n") + script, "1", key};
  if (op.f == f::add && options.wait > 0) return {"EVAL", kReplicatedAddScript, "1", key, stored(op.value)};
  if (op.f == f::add) return {"SADD", key, stored(op.value)};
  if (op.f == f::increment) return {"INCRBY", key, stored(op.value)};
  if (op.f == f::generate) return {"INCR", key};
  if (op.f == f::put_ttl) {
    const auto& parts = op.value.as_array();
    return parts[1] == Value(0) ? RedisCommand{"SET", key, stored(parts[0])}
                                : RedisCommand{"SET", key, stored(parts[0]), "PX", stored(parts[1])};
  }
  if (op.f == f::transfer)
    return {"EVAL", kTransferScript, "1", key, std::string(op.value.text_or("from", "")),
            std::string(op.value.text_or("to", "")), stored(op.value["amount"])};
  ASSAY_CHECK(op.f == f::write || op.f == f::delete_, "operation %s", std::string(op.f.text()).c_str());
  if (op.f == f::write && !op.value.is_null()) return {"SET", key, stored(op.value)};
  if (options.wait > 0) return {"EVAL", kReplicatedDeleteScript, "1", key};
  return {"DEL", key};
}

Result<std::optional<RedisRedirect>> redis_redirect_of(const RedisReply& reply, const NodeInfo& from,
                                                       const std::vector<RedisServer>& cluster) {
  const bool asks = reply.text.starts_with("ASK ");
  if (reply.kind != Kind::kError || (!asks && !reply.text.starts_with("MOVED "))) return std::optional<RedisRedirect>();
  const std::string destination = reply.text.substr(reply.text.rfind(' ') + 1);
  const std::string host = destination.substr(0, destination.rfind(':'));
  for (const auto& [node, access, given_host] : cluster) {
    // A port alone means another server on the host that was asked.
    const bool is_named = host.empty() ? node.address == from.address && node.index != from.index
                                       : host == node.address || host == given_host || host == node.name ||
                                             host.starts_with(node.name + ".");
    if (is_named && destination.ends_with(":" + std::to_string(node.client_port)))
      return std::optional(RedisRedirect{node.index, asks});
  }
  return input_error("expected a redirect to another node's address or name, and its client port, found " +
                     Value(destination).to_json() + " from " + from.name +
                     "; check cluster-preferred-endpoint-type and what the nodes announce");
}

const RedisErrorMeaning& redis_meaning_of(std::string_view error) {
  for (const RedisErrorMeaning& row : kMeanings) {
    if (error.starts_with(row.begins)) return row;
  }
  return *std::prev(std::end(kMeanings));
}

Op redis_completion_of(const Op& op, const RedisReply& reply) {
  if (reply.fate == Fate::kNotSent) return failed(op, "refused", reply.error);
  if (reply.fate == Fate::kLost) return unknown(op, "reset", reply.error);
  if (reply.kind == Kind::kError) {
    const RedisErrorMeaning& meaning = redis_meaning_of(reply.text);
    return meaning.definite ? failed(op, meaning.cls, reply.text)
                            : unknown(op, meaning.cls, reply.text);
  }
  if (only_reads(op.f)) return read_completion(op, reply);
  if (op.f == f::cas) return cas_completion(op, reply);
  Op done = change_completion(op, reply);
  if (op.f == f::generate && done.type == OpType::kOk) done.value = Value(int64_t{reply.integer});
  return done;
}

Op redis_wait_completion_of(const Op& op, const RedisClientOptions& options,
                            const RedisReply& reply) {
  if (reply.fate != Fate::kAnswered) return unknown(op, "reset", reply.error);
  if (reply.kind == Kind::kError) return unknown(op, "unknown", reply.text);
  if (reply.kind != Kind::kInteger) return malformed(op);
  if (reply.integer >= options.wait) return complete(op, OpType::kOk);
  return unknown(
      op, "not-replicated",
      std::to_string(reply.integer) + " of " + std::to_string(options.wait) + " replicas acknowledged the write");
}

void open_redis_client(Loop& loop, const NodeInfo& node, const RedisClientOptions& options,
                       Callback<std::unique_ptr<Client>> done) {
  loop.post([&loop, node, options, done = std::move(done)] {
    boost::asio::io_context* context = context_of(loop);
    if (context == nullptr)
      return done(environment_error(
          "this target uses sockets and cannot run in virtual time"));
    done(std::unique_ptr<Client>(std::make_unique<RedisClient>(loop, *context, node, options)));
  });
}

}  // namespace assay
