#include "targets/adapters/etcd/etcd_access.h"
#include "targets/adapters/etcd/etcd_members.h"
#include "targets/adapters/exec/protocol.h"
#include "targets/adapters/kv/kv_client.h"
#include "targets/adapters/protocols/protocols.h"

namespace assay {
namespace {

class EtcdConnector : public exec::Connector {
 public:
  EtcdConnector(exec::ProtocolContext context, Credentials credentials, KvProtocol protocol,
                KvClientOptions options)
      : context_(std::move(context)),
        credentials_(std::move(credentials)),
        protocol_(protocol),
        options_(std::move(options)) {}

  std::string protocol() const override { return describe_etcd_protocol(protocol_); }
  Nanos client_thread_cpu(Loop& loop) const override { return kv_thread_cpu(loop); }

  void begin(const Layout& layout, Nanos, int) override {
    access_.clear();
    for (const NodeInfo& node : layout.nodes)
      access_.push_back(
          etcd_access_to(tls_host_of(context_, credentials_, node), credentials_, protocol_));
  }
  void open_client(Loop& loop, const NodeInfo& node,
                   Callback<std::unique_ptr<Client>> done) override {
    KvClientOptions options = options_;
    options.access = access_.at(node.index);
    open_kv_client(loop, node, std::move(options), std::move(done));
  }
  void status(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    members_.status(loop, node, std::move(done), access_.at(node.index));
  }
  void hash(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    members_.contents(loop, node, std::move(done), access_.at(node.index));
  }

 private:
  const exec::ProtocolContext context_;
  const Credentials credentials_;
  const KvProtocol protocol_;
  const KvClientOptions options_;
  std::vector<std::shared_ptr<KvAccess>> access_;  // by node
  EtcdMembers members_;
};

}  // namespace

exec::ClientProtocol etcd_client_protocol(std::string name, KvProtocol protocol) {
  exec::ClientProtocol made{std::move(name), etcd_client_ops(KvTokens::kRevision),
                            credential_options("")};
  made.ops.push_back(exec::kHashOp);
  made.options.insert(
      made.options.end(),
      {kv_token_option(), {"serializable-reads", "false"}, {"progress-requests", "false"}});
  made.make = [protocol](const auto& context) -> Result<std::unique_ptr<exec::Connector>> {
    auto credentials = read_etcd_credentials(context.owner, context.options);
    if (!credentials) return credentials.error();
    SettingsReader reader(context.owner, context.options);
    const KvClientOptions options{
        .serializable_reads = reader.flag("serializable-reads"),
        .tokens = *find_sound_kv_tokens(reader.one_of("token", sound_kv_tokens())),
        .requests_progress = reader.flag("progress-requests")};
    return reader.unless_mistaken<std::unique_ptr<exec::Connector>>(
        std::make_unique<EtcdConnector>(context, std::move(*credentials), protocol, options));
  };
  return made;
}

}  // namespace assay
