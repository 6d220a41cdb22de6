#include "targets/stores/naive/server/naive_daemon.h"

#include "targets/stores/kv/http/error_table.h"
#include "targets/stores/kv/http/http_front.h"
#include "targets/stores/kv/http/watch_streams.h"

namespace assay::naive {
namespace {

// The oldest version of etcd whose API this is.
constexpr std::string_view kApiVersion = "3.4.0";

class NaiveDaemon final : public raft::Daemon, Env {
 public:
  NaiveDaemon(const ServerOptions& options, DaemonEnv& env, raft::DaemonServices services,
              const std::vector<std::string>& records)
      : options_(options),
        env_(env),
        services_(std::move(services)),
        // Watchers see what this node has applied, agreed upon or not.
        watches_(services_.defer,
                 {.store = [this]() -> const kv::Store& { return service().store(); },
                  .header = [this] { return header(); }}) {
    DesignOptions design{.self = common().id(),
                         .guards = options_.guards,
                         .failover_ms = options_.failover_ms,
                         .merge = options_.merge};
    for (const raft::MemberAddress& member : common().cluster) design.members.push_back(member.id);
    design_ = options_.design.make(design, *this);
    for (const std::string& record : records) design_->restore(record);
    services_.log("started: version " ASSAY_VERSION ", naive design " +
                  std::string(options_.design.name) + ", " +
                  std::to_string(design_->status().applied) + " changes, clients on " +
                  common().client.to_string());
  }

  void handle(const HttpRequest& request, Responder respond) override {
    auto parsed = kv::parse_http(request);
    if (auto* refused = std::get_if<HttpResponse>(&parsed)) return respond(std::move(*refused));
    auto& wanted = std::get<kv::FrontRequest>(parsed);
    if (auto* watch = std::get_if<kv::WatchRequest>(&wanted))
      return watches_.open(std::move(*watch), std::move(respond));
    auto* store = std::get_if<kv::Request>(&wanted);
    if (store == nullptr) return respond(answer(wanted));
    auto to = std::make_shared<Responder>(std::move(respond));
    design_->request(std::move(*store), [this, to](const kv::Result& result) {
      env_.sync();
      (*to)(render(result));
    });
    note_changes();
  }

  void on_message(std::string_view message) override {
    design_->on_message(message);
    note_changes();
  }

  std::chrono::milliseconds tick_interval() const override { return std::chrono::milliseconds(20); }

  void on_tick() override {
    design_->on_tick();
    env_.sync();
    note_changes();
  }

 private:
  const raft::ServerOptions& common() const { return options_.common; }
  const kv::Service& service() const { return design_->service(); }

  int64_t now_ms() override { return env_.now_ms(); }
  int64_t wall_ms() override { return services_.wall_ms(); }
  void save(std::string_view record) override { env_.append(record); }
  void send(NodeId to, std::string message) override {
    env_.sync();
    env_.send(to, std::move(message));
  }

  void note_changes() {
    const Status status = design_->status();
    if (status.applied != seen_applied_ || status.chain != seen_chain_) watches_.notify();
    seen_applied_ = status.applied;
    seen_chain_ = status.chain;
    if (status.leader == seen_leader_ && status.epoch == seen_epoch_) return;
    seen_leader_ = status.leader;
    seen_epoch_ = status.epoch;
    services_.log((status.leads ? "leads" : "follows " + name_of(status.leader)) + " in epoch " +
                  std::to_string(status.epoch));
  }

  HttpResponse render(const kv::Result& result) const {
    if (const auto* error = std::get_if<kv::Error>(&result)) return kv::render(*error);
    return kv::render(header(), std::get<kv::Response>(result));
  }

  kv::Header header() const {
    return {common().cluster_id(), common().id().value, design_->status().epoch};
  }
  std::string name_of(NodeId id) const {
    for (const raft::MemberAddress& member : common().cluster) {
      if (member.id == id) return member.name;
    }
    return "nobody";
  }

  HttpResponse answer(const kv::FrontRequest& query) const {
    const Status status = design_->status();
    if (const auto* wanted = std::get_if<kv::ChainQuery>(&query)) return chain(*wanted);
    if (std::holds_alternative<kv::TransferRequest>(query)) return kv::render(kv::kUnimplemented);
    if (std::holds_alternative<kv::HealthQuery>(query))
      return kv::render_health(status.leader != kNobody);
    if (std::holds_alternative<kv::VersionQuery>(query)) return kv::render_version(kApiVersion);
    if (std::holds_alternative<kv::MemberListQuery>(query)) return members();
    if (std::holds_alternative<kv::HashQuery>(query))
      return kv::render_hash(header(), service().revision(), service().state_hash());
    if (std::holds_alternative<kv::StatusQuery>(query)) {
      return kv::render(header(),
                        kv::StatusAnswer{.revision = service().revision(),
                                         .version = std::string(kApiVersion),
                                         .db_size = static_cast<int64_t>(services_.disk_bytes()),
                                         .leader = status.leader.value,
                                         .raft_index = status.applied,
                                         .raft_applied_index = status.applied});
    }
    return kv::render(kv::NodeStatus{.role = status.leads ? "leader" : "follower",
                                     .term = status.epoch,
                                     .leader = status.leader ? name_of(status.leader) : "",
                                     .commit = status.applied,
                                     .applied = status.applied,
                                     .chain = status.chain,
                                     .at = service().revision()});
  }

  HttpResponse members() const {
    std::vector<kv::Member> members;
    for (const raft::MemberAddress& member : common().cluster) {
      members.push_back({member.id.value, member.name, {"http://" + member.peer.to_string()}, {}});
      if (member.name == common().name)
        members.back().client_urls = {"http://" + common().client.to_string()};
    }
    return kv::render(header(), members);
  }

  HttpResponse chain(const kv::ChainQuery& query) const {
    const uint64_t applied = design_->status().applied;
    kv::ChainAnswer answer{query.from, {}};
    if (query.last > 0) {
      answer.from = applied + 1;
      while (answer.from > 1 && applied - answer.from + 1 < query.last &&
             design_->chain_at(answer.from - 1))
        --answer.from;
    }
    for (uint64_t index = answer.from; index <= applied; ++index) {
      const auto hash = design_->chain_at(index);
      if (!hash) return kv::render_error(11, "the chain at that index is forgotten");
      answer.hashes.push_back(*hash);
    }
    return kv::render(answer);
  }

  const ServerOptions& options_;
  DaemonEnv& env_;
  const raft::DaemonServices services_;
  WatchStreams watches_;
  std::unique_ptr<Design> design_;
  NodeId seen_leader_;
  uint64_t seen_epoch_ = 0;
  uint64_t seen_applied_ = 0;
  uint64_t seen_chain_ = 0;
};

}  // namespace

std::unique_ptr<raft::Daemon> make_daemon(const ServerOptions& options, DaemonEnv& env,
                                          raft::DaemonServices services,
                                          const std::vector<std::string>& records) {
  return std::make_unique<NaiveDaemon>(options, env, std::move(services), records);
}

}  // namespace assay::naive
