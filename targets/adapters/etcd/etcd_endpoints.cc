#include "targets/adapters/etcd/etcd_endpoints.h"

#include <algorithm>

#include "checkers/history/api_call.h"
#include "checkers/claims/claims.h"
#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "targets/adapters/kv/kv_client.h"
#include "targets/adapters/etcd/etcd_access.h"
#include "targets/adapters/etcd/etcd_members.h"
#include "targets/adapters/exec/running_cluster.h"

namespace assay {
namespace {

enum class Compaction : uint8_t { kForbidden, kAllowed };

class EtcdEndpointsTarget : public Target, ExistingCluster {
 public:
  EtcdEndpointsTarget(std::vector<EtcdEndpoint> nodes, bool serializable_reads, std::string token_kind,
                      Compaction compaction)
      : nodes_(std::move(nodes)),
        compaction_(compaction),
        token_kind_(std::move(token_kind)),
        options_{.serializable_reads = serializable_reads,
                 .key_prefix = exec::fresh_prefix(),
                 .tokens = *find_sound_kv_tokens(token_kind_)},
        members_({.applied = false, .strangers = nodes_.size()}) {
    abilities_.existing_cluster = this;
  }

  std::string_view name() const override { return "etcd-endpoints"; }
  std::string protocol() const override { return describe_etcd_protocol(nodes_.front().access->protocol); }
  Nanos client_thread_cpu(Loop& loop) const override { return kv_thread_cpu(loop); }
  // Whoever runs it may have it compact itself.
  Claims claims() const override {
    const bool revisions = options_.tokens == KvTokens::kRevision;
    ApiFeatures api = etcd_api_features(options_.tokens);
    api.erase(ApiFeature::kConsecutive);  // it may have other clients
    return {.orderable = revisions,
            .token_kind = token_kind_,
            .watch = revisions,
            .compacts = true,
            .shared = compaction_ == Compaction::kForbidden,
            .api = api};
  }
  // Compaction is the only operation that the key prefix does not confine.
  std::vector<Symbol> ops() const override {
    std::vector<Symbol> served = etcd_client_ops(options_.tokens);
    if (compaction_ == Compaction::kForbidden) std::erase(served, f::compact);
    return served;
  }
  std::vector<NodeInfo> running_nodes() const override {
    std::vector<NodeInfo> nodes;
    for (const EtcdEndpoint& member : nodes_) nodes.push_back(member.node);
    return nodes;
  }
  void check_access(Loop& loop, const Callback<void>& done) override { check_access_from(0, loop, done); }
  std::vector<std::string> binaries(const Layout&) const override { return {}; }
  void open_client(Loop& loop, const NodeInfo& node,
                   Callback<std::unique_ptr<Client>> done) override {
    KvClientOptions options = options_;
    options.access = nodes_.at(node.index).access;
    open_kv_client(loop, node, std::move(options), std::move(done));
  }
  void status(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    members_.status(loop, node, std::move(done), nodes_.at(node.index).access);
  }
  // Whether others compact or write is not known here.
  void chain(Loop& loop, const NodeInfo&, int64_t, Callback<Value> done) override {
    loop.post([done = std::move(done)] { done(Value()); });
  }
  std::string_view log_finding(std::string_view) const override { return ""; }

 private:
  void check_access_from(size_t index, Loop& loop, const Callback<void>& done) {
    check_etcd_access(loop, nodes_[index], options_.key_prefix, [this, index, &loop, done](Result<void> checked) {
      if (!checked || index + 1 == nodes_.size()) return done(std::move(checked));
      check_access_from(index + 1, loop, done);
    });
  }

  const std::vector<EtcdEndpoint> nodes_;
  const Compaction compaction_;
  const std::string token_kind_;
  const KvClientOptions options_;
  EtcdMembers members_;
};

Result<std::unique_ptr<Target>> make_endpoints(const TargetInfo::Settings& given, uint64_t) {
  SettingsReader reader("etcd-endpoints", given, etcd_endpoints_target().options);
  const bool compaction = reader.flag("allow-compaction"), serializable = reader.flag("serializable-reads");
  const std::string token = reader.one_of("token", sound_kv_tokens());
  const KvProtocol protocol = read_etcd_protocol(reader);
  if (reader.mistake()) return *reader.mistake();
  auto nodes = read_etcd_endpoints(given, protocol);
  if (!nodes) return nodes.error();
  return std::unique_ptr<Target>(std::make_unique<EtcdEndpointsTarget>(
      std::move(*nodes), serializable, token,
      compaction ? Compaction::kAllowed : Compaction::kForbidden));
}

}  // namespace

TargetInfo etcd_endpoints_target() {
  return {
      .name = "etcd-endpoints",
      .summary = "an existing cluster that serves the etcd API",
      .options =
          {
              {"endpoints", "", fmt::format("client addresses of its members: {}", kEtcdEndpointsExample)},
              {"cacert", "", "PEM file of the CAs that sign the members' certificates; implies TLS"},
              {"cert", "", "PEM file of the client certificate"},
              {"key", "", "PEM file of the client certificate's key"},
              {"user", "", "etcd user to log in as"},
              {"password-file", "", fmt::format("file with the user's password; otherwise ${}", kEtcdPasswordVariable)},
              etcd_protocol_option(),
              kv_token_option(),
              {"serializable-reads", "false", "any member serves reads from its local state", true},
              {"allow-compaction", "false",
               "let workloads compact, which discards old revisions of ALL keys in the cluster"},
          },
      .token_kinds = sound_kv_tokens(),
      .make = make_endpoints};
}

}  // namespace assay
