#include "harness/testing/oracle/model_target.h"

#include <algorithm>
#include <csignal>

#include "checkers/claims/claims.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/vocabulary.h"
#include "harness/testing/oracle/model_client.h"
#include "targets/adapters/operator_action.h"

namespace assay {
namespace oracle {
namespace {

class ModelProcess final : public sim::Process, raft::Daemon {
 public:
  ModelProcess(std::shared_ptr<ModelCluster> store, sim::Machine& machine)
      : store_(std::move(store)), node_(machine.index()) {
    store_->boot(machine);
  }
  ~ModelProcess() override { store_->crash(node_); }

  raft::Daemon& daemon() override { return *this; }
  void on_sigterm() override { store_->shut_down(node_); }

 private:
  void handle(const HttpRequest&, Responder) override {}
  void on_message(std::string_view bytes) override { store_->receive(node_, bytes); }
  std::chrono::milliseconds tick_interval() const override {
    return std::chrono::milliseconds(to_ms(kTick));
  }
  void on_tick() override { store_->tick(node_); }

  const std::shared_ptr<ModelCluster> store_;
  const int node_;
};

class ModelTarget final : public Target,
                          public Daemons,
                          public Membership,
                          public CustomFaults,
                          public ClientPrograms,
                          public sim::Program {
 public:
  ModelTarget(const Design& design, Truth& truth, uint64_t seed)
      : design_(design), truth_(truth), seed_(seed) {
    abilities_.daemons = this;
    abilities_.custom_faults = this;
    if (design.clients) abilities_.client_programs = this;
    if (design.changes_members || is_observed()) abilities_.membership = this;
  }

  std::string_view name() const override { return kModelTarget; }
  Claims claims() const override {
    const bool leader_only = design_.shape == Shape::kLeaderOnly;
    return {.read = design_.stale_reads ? ReadLevel::kStale : ReadLevel::kLinearizable,
            .guarded_write = design_.tokens,
            .orderable = design_.tokens,
            .durable = design_.durability,
            .election_timeout_min =
                design_.elects() && design_.status ? design_.quirks.election : Nanos{},
            .value_bytes_max = design_.value_bytes_max,
            .failover = design_.shape != Shape::kPrimary,
            .quorum_writes = design_.elects(),
            .replica_reads = !leader_only || design_.status,
            .leader_only = leader_only,
            .redelivery_time = seconds(2),
            .routing = design_.clients && design_.clients->route,
            .no_op_keeps_token = design_.no_op_keeps_token,
            .safe_retries = design_.retries() != Retries::kNever,
            .converges = design_.shape == Shape::kEveryNode,
            .always_available = design_.conflicts.always_available};
  }
  std::vector<Symbol> ops() const override {
    if (design_.data == Data::kLog) return {f::log_append, f::log_poll};
    if (design_.data == Data::kQueue) return {f::enqueue, f::dequeue, f::ack};
    std::vector<Symbol> ops{f::read, f::write, f::cas};
    if (design_.data == Data::kTransactions) ops.push_back(f::txn);
    if (design_.deletes) ops.push_back(f::delete_);
    if (design_.copies.lists) ops.push_back(f::list);
    if (design_.copies.loads) ops.push_back(f::load);
    if (design_.conflicts.merges)
      ops.insert(ops.end(), {f::add, f::read_set, f::increment, f::read_counter});
    return ops;
  }
  std::vector<ListedWorkload> workloads() const override {
    if (!design_.conflicts.merges) return {};
    return {{"set"}, {"counter"}};
  }
  std::vector<StoreView> views() const override {
    const Copies& copies = design_.copies;
    if (!copies.has_view) return {};
    return {{"view", copies.view_lag == Nanos{} || copies.flaw == CopyBug::kViewLags}};
  }
  std::vector<OwnFault> faults() const override {
    const Copies& copies = design_.copies;
    if (design_.quirks.late_elections) return {operator_action("compact", "", "leader")};
    if (copies.backup_time == Nanos{}) return {};
    OwnFault action = operator_action("backup", "", copies.only_first_has_data ? "leader" : "one");
    action.backup = {!copies.copies_key_by_key || copies.flaw == CopyBug::kTornBackup,
                     copies.backup_lag == Nanos{} || copies.flaw == CopyBug::kOutdatedBackup};
    return {action};
  }
  FaultCommands fault_commands(const std::string&, const Layout& layout,
                               const NodeInfo& node) const override {
    if (design_.quirks.late_elections) return {.request = compaction_on(node.index)};
    const bool has_data = !design_.copies.only_first_has_data || node.index == 0;
    const auto back_up = [this, has_data, number = layout.backup](
                             Loop& loop, const Callback<std::string>& done) {
      loop.at(loop.now() + design_.copies.backup_time, [=, this] {
        if (has_data) store_->back_up(number);
        done(std::string("done"));
      });
    };
    return {.request = back_up,
            .restore = {.simulated = [this, number = layout.backup] { store_->restore(number); }}};
  }
  std::vector<std::string> binaries(const Layout&) const override { return {}; }
  std::string_view log_finding(std::string_view) const override { return ""; }
  void end() override {
    if (store_) store_->end_run();
  }

  void open_client(Loop& loop, const NodeInfo& node,
                   Callback<std::unique_ptr<Client>> done) override {
    open(loop, {.node = node.index, .is_first_program = !is_renewed_}, done);
  }
  bool can_hold() const override { return design_.clients->route && design_.clients->can_hold; }
  void open_held_client(Loop& loop, const NodeInfo& node, Opened done) override {
    open(loop, {.node = node.index, .is_held = true}, done);
  }
  void open_new_program(Loop& loop, const NodeInfo& node, Opened done) override {
    open(loop, {.node = node.index}, done);
  }
  void open_new_held_program(Loop& loop, const NodeInfo& node, Opened done) override {
    open_held_client(loop, node, done);
  }
  void renew() override { is_renewed_ = true; }
  void status(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    const auto answer = [open = std::make_shared<Callback<Value>>(done)](Result<Value> status) {
      if (const auto first = std::exchange(*open, nullptr)) first(std::move(status));
    };
    loop.at(loop.now() + seconds(1), [=] { answer(environment_error("timeout")); });
    loop.post([=, &store = *store_on(loop), index = node.index] {
      sim::Machine* machine = store.ready_machine(index);
      if (machine == nullptr) return answer(environment_error("refused"));
      machine->in_process(machine->process(), [=, &store] { answer(store.status(index)); });
    });
  }
  void chain(Loop& loop, const NodeInfo&, int64_t, Callback<Value> done) override {
    loop.post([done] { done(Value()); });
  }

  Result<DaemonSpec> daemon(const Layout&, const NodeInfo&) const override {
    return DaemonSpec{.argv = {kModelTarget}};
  }
  std::optional<Nanos> restart_delay(int, int code) const override {
    return code == kPlannedExitCode ? std::optional(milliseconds(200)) : std::nullopt;
  }
  int nodes_max() const override { return design_.nodes(); }
  std::vector<NodeGroup> groups() const override {
    if (design_.routers == 0) return {};
    std::vector<NodeGroup> groups;
    for (int shard = 1; shard <= design_.shards; ++shard)
      groups.push_back({.name = "data" + std::to_string(shard),
                        .kind = "data",
                        .first = (shard - 1) * design_.replicas(),
                        .size = design_.replicas(),
                        .clients = false,
                        .leads = design_.status,
                        .shard = design_.shards > 1 ? shard : 0});
    groups.push_back({.name = "router",
                      .kind = "router",
                      .first = design_.nodes() - design_.routers,
                      .size = design_.routers,
                      .type = GroupType::kStateless,
                      .votes = false,
                      .tolerates = design_.routers - 1,
                      .leads = false,
                      .stage = 1});
    return groups;
  }
  std::string simulated_program() const override { return kModelTarget; }
  std::unique_ptr<sim::Process> boot(const std::vector<std::string>& arguments,
                                     sim::Machine& machine) const override {
    if (design_.joiners_panic && std::ranges::count(arguments, "--join") > 0)
      throw sim::ProcessExit({.signal = SIGABRT}, "");
    return std::make_unique<ModelProcess>(store_on(machine.world().loop), machine);
  }

  void list(const Contact& contact, Callback<MemberList> done) override {
    ask<MemberList>(contact, done,
                    [](Replication& group, int node) { return group.members_known_to(node); });
  }
  void remove(const Contact& contact, const NodeInfo& member, Callback<void> done) override {
    change(contact, member, &Replication::remove_member, done);
  }
  void add(const Contact& contact, const NodeInfo& member, Callback<void> done) override {
    change(contact, member, &Replication::add_member, done);
  }
  Result<DaemonSpec> joining_daemon(const Layout&, const NodeInfo&) const override {
    return DaemonSpec{.argv = {kModelTarget, "--join"}};
  }
  bool is_observed() const override {
    // Only a described store chooses its voters, and its `list` is always observed.
    return design_.non_voters.source == VoterSource::kMemberList || design_.rejoins ||
           (design_.changes_members && design_.non_voters.are_promoted);
  }

 private:
  std::function<void(Loop&, Callback<std::string>)> compaction_on(int node) const {
    return [this, node](Loop& loop, const Callback<std::string>& done) {
      loop.at(loop.now() + design_.quirks.election, [=, this] {
        if (!store_->group_of(node).leads(node)) return done(environment_error("not the leader"));
        done(std::string("done"));
      });
    };
  }

  void open(Loop& loop, Session session, const Opened& done) {
    loop.post([=, this, &loop] {
      done(make_model_client(design_, loop, *store_on(loop), client_memory_, session));
    });
  }

  template <typename T>
  void ask(const Contact& contact, const Callback<T>& done, const auto& answer) {
    contact.loop.at(
        contact.loop.now() + milliseconds(10),
        [=, store = store_on(contact.loop), index = contact.info.index, size = design_.replicas()] {
          if (store->ready_machine(index) == nullptr) return done(environment_error("refused"));
          done(answer(store->group_of(index), index % size));
        });
  }
  void change(const Contact& contact, const NodeInfo& member,
              void (Replication::*request)(int, int), const Callback<void>& done) {
    ask<void>(contact, done,
              [request, node = member.index % design_.replicas()](Replication& group, int via) {
                (group.*request)(via, node);
                return Result<void>();
              });
  }

  // Planning makes many targets that never run.
  const std::shared_ptr<ModelCluster>& store_on(Loop& loop) const {
    if (!store_) store_ = std::make_shared<ModelCluster>(design_, truth_, loop, Rng(seed_));
    return store_;
  }

  const Design design_;
  Truth& truth_;
  const uint64_t seed_;
  ClientMemory client_memory_;
  bool is_renewed_ = false;
  mutable std::shared_ptr<ModelCluster> store_;
};

std::vector<TargetInfo>& registry() {
  static std::vector<TargetInfo> targets;
  return targets;
}

}  // namespace

void use_model(const Design& design, Truth& truth) {
  const auto make = [design, &truth](const TargetSettings&, uint64_t seed) {
    return Result<std::unique_ptr<Target>>(std::make_unique<ModelTarget>(design, truth, seed));
  };
  registry() = {{.name = kModelTarget, .make = make, .simulated_disk = true}};
}

}  // namespace oracle

const std::vector<TargetInfo>& all_targets() { return oracle::registry(); }

const TargetInfo* find_target(std::string_view name) {
  return name == oracle::kModelTarget ? &all_targets().front() : nullptr;
}

Result<TargetInfo> load_target(const std::string& /*name_or_file*/) {
  return all_targets().front();
}

}  // namespace assay
