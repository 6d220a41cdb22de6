#include "checkers/base/formatting.h"
#include "targets/adapters/protocols/protocols.h"
#include "targets/adapters/redis/redis_client.h"
#include "targets/adapters/redis/redis_members.h"

namespace assay {
namespace {

class RespConnector : public exec::Connector {
 public:
  RespConnector(exec::ProtocolContext context, Credentials credentials, RedisClientOptions options,
                bool routes)
      : context_(std::move(context)),
        credentials_(std::move(credentials)),
        options_(std::move(options)),
        routes_(routes) {}

  std::string protocol() const override { return kRespProtocol; }
  bool routes() const override { return routes_; }
  Result<void> fits(int nodes) const override {
    if (options_.wait < nodes) return {};
    return input_error(
        fmt::format("{}.wait: expected at most {}, the replicas of {} nodes, found {}",
                    context_.owner, nodes - 1, nodes, options_.wait));
  }

  void begin(const Layout& layout, Nanos op_timeout, int) override {
    layout_ = layout;
    options_.wait_ms = redis_wait_ms(op_timeout);
    access_.clear();
    options_.cluster.clear();
    for (const NodeInfo& node : layout.nodes) {
      access_.push_back(access_to(node));
      const std::string host = context_.hosts.empty() ? "" : context_.hosts.at(node.index);
      if (routes_) options_.cluster.push_back({node, access_.back(), host});
    }
  }
  // Asks for keys of many slots, so that redirects which lead nowhere end the run before its load.
  void try_clients(Loop& loop, Callback<void> done) override {
    if (!routes_) return Connector::try_clients(loop, std::move(done));
    constexpr size_t kProbes = 16;
    struct Probes {
      Callback<void> done;
      std::string owner;
      std::vector<RedisServer> cluster;
      size_t left = kProbes;
      Result<void> result;
    };
    const auto probes =
        std::make_shared<Probes>(Probes{std::move(done), context_.owner, options_.cluster});
    for (size_t i = 0; i < kProbes; ++i) {
      const RedisServer& server = probes->cluster[i % probes->cluster.size()];
      const auto answered = [probes, &server](const Result<RedisReply>& reply) {
        if (reply)
          if (const auto to = redis_redirect_of(*reply, server.node, probes->cluster); !to)
            probes->result = input_error(probes->owner + ".cluster: " + to.error().message);
        if (--probes->left == 0) probes->done(probes->result);
      };
      ask_redis(loop, server.node, {"EXISTS", "assay-" + std::to_string(i)}, answered,
                server.access);
    }
  }
  void open_client(Loop& loop, const NodeInfo& node,
                   Callback<std::unique_ptr<Client>> done) override {
    RedisClientOptions options = options_;
    options.access = access_.at(node.index);
    open_redis_client(loop, node, options, std::move(done));
  }
  void status(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    fetch_redis_status(loop, layout_, node, std::move(done), access_.at(node.index));
  }

 private:
  RedisAccess access_to(const NodeInfo& node) const {
    RedisAccess access{.replica_reads = routes_ && options_.any_node_reads};
    if (credentials_.tls)
      access.tls = credentials_.tls->sessions(tls_host_of(context_, credentials_, node));
    if (!credentials_.user.empty()) {
      access.login = {"AUTH", credentials_.user, credentials_.password};
    } else if (!credentials_.password.empty()) {
      access.login = {"AUTH", credentials_.password};
    }
    return access;
  }

  const exec::ProtocolContext context_;
  const Credentials credentials_;
  RedisClientOptions options_;
  const bool routes_;
  Layout layout_;
  std::vector<RedisAccess> access_;  // by node
};

Result<std::unique_ptr<exec::Connector>> resp_connector(const exec::ProtocolContext& context) {
  auto credentials = read_credentials(context.owner, context.options);
  if (!credentials) return credentials.error();
  SettingsReader reader(context.owner, context.options);
  const RedisClientOptions options{
      .any_node_reads = reader.one_of("reads", {"primary", "any"}) == "any",
      .wait = static_cast<int>(reader.number("wait", 0, 63))};
  const bool routes = reader.flag("cluster");
  return reader.unless_mistaken<std::unique_ptr<exec::Connector>>(
      std::make_unique<RespConnector>(context, std::move(*credentials), options, routes));
}

}  // namespace

exec::ClientProtocol resp_client_protocol() {
  exec::ClientProtocol made{"resp",
                            with_stock_calls({f::read, f::write, f::cas, f::delete_}),
                            credential_options(""),
                            resp_connector,
                            {f::put_ttl}};
  made.options.insert(made.options.end(),
                      {{"reads", "primary"}, {"wait", "0"}, {"cluster", "false"}});
  return made;
}

}  // namespace assay
