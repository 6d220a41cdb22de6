// assay-raft on a simulated machine, with its invariants checked.
#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "targets/backends/sim/machine.h"
#include "targets/backends/sim/program.h"
#include "targets/stores/raft/server/raft_daemon.h"
#include "targets/stores/raft/server/server.h"

namespace assay::sim {
namespace {

using raft::MessageType;
using raft::ServerExit;

// The server has no flags for these, and its defaults are rarely reached.
void tighten_limits(raft::ReplicaOptions& options, Rng rng) {
  options.raft.appends_in_flight_max = rng.between(1, 8);
  if (rng.chance(1, 2)) options.raft.apply_bytes_max = 60;
  if (rng.chance(1, 4)) options.raft.uncommitted_bytes_max = 500;
  options.raft.snapshot_ticks = static_cast<int>(rng.between(20, 150));
  options.stream.window = rng.between(1, 4);
  options.stream.resend_ticks = static_cast<int>(rng.between(4, 20));
  options.request_timeout = std::chrono::milliseconds(rng.between(400, 3000));
}

class RaftProcess final : public Process, raft::Env, raft::Net, raft::Clock {
 public:
  RaftProcess(raft::ServerOptions options, Machine& machine)
      : options_(std::move(options)),
        machine_(machine),
        world_(machine.world()),
        node_(machine.index()),
        peers_(machine.peers_of(options_)),
        daemon_(options_, machine.services()) {
    machine.disk().files().skip_syncs(options_.canary.wrong_acknowledge_without_sync);
    if (!daemon_.open(replica_options(), *this))
      throw ProcessExit({static_cast<int>(ServerExit::kBadLog)}, "");
    if (world_.invariants) world_.invariants->restarted(node_, daemon_.replica());
  }
  ~RaftProcess() override {
    world_.core_marks.add(daemon_.replica().core().marks());
    world_.replica_marks.add(daemon_.replica().marks());
  }

  raft::Daemon& daemon() override { return daemon_; }

  void after_step() override {
    const raft::Core& core = daemon_.replica().core();
    const std::pair seen(core.role(), core.term());
    if (world_.settings.trace && traced_ != seen)
      world_.observe(f::role,
                     Value::object({{Symbol("node"), machine_.name()},
                                    {Symbol("role"), Value(to_string(core.role()))},
                                    {Symbol("term"), static_cast<int64_t>(core.term().value)}}));
    traced_ = seen;
    if (world_.invariants) world_.invariants->stepped(node_, daemon_.replica());
  }

 private:
  raft::ReplicaOptions replica_options() {
    auto options = raft::replica_options(options_, [this] { return machine_.rng().next(); });
    if (world_.settings.tight_limits) tighten_limits(options, world_.seed.stream("limits"));
    options.on_applied = [this](const raft::Entry& entry, const kv::Service& service) {
      if (world_.invariants) world_.invariants->applied(node_, entry, service);
    };
    options.on_installed = [this](raft::LogIndex index, const kv::Service& service) {
      if (world_.invariants) world_.invariants->installed(node_, index, service);
    };
    return options;
  }

  raft::Disk& disk() override { return machine_.disk().files(); }
  Net& net() override { return *this; }
  Clock& clock() override { return *this; }
  std::chrono::nanoseconds now() override {
    return std::chrono::nanoseconds(machine_.steady_now().count);
  }
  void request_pump() override { machine_.request_pump(); }
  void fatal(const std::string& message) override {
    throw ProcessExit({static_cast<int>(ServerExit::kDiskFailed)}, "fatal: " + message);
  }

  void send(raft::NodeId to, std::string bytes) override {
    const int receiver = peers_.at(to.value - 1);
    const auto type = static_cast<MessageType>(bytes.at(0));
    const bool promises = type == MessageType::kVote || type == MessageType::kVoteReply ||
                          type == MessageType::kAppendReply;
    if (world_.invariants && promises) {
      if (const auto message = raft::decode(bytes, to))
        world_.invariants->sent(node_, receiver, std::get<raft::Message>(*message),
                                daemon_.replica().core().term());
    }
    machine_.send(receiver, std::move(bytes));
  }

  const raft::ServerOptions options_;
  Machine& machine_;
  World& world_;
  const int node_;
  const std::vector<int> peers_;
  raft::RaftDaemon daemon_;
  std::optional<std::pair<raft::Role, raft::Term>> traced_;
};

std::string describe_protocol(const raft::Message& message) {
  std::string text = fmt::format("term {}", message.term.value);
  const uint64_t index = message.index.value;
  if (message.reject) return text + ", refused";
  switch (message.type) {
    case MessageType::kAppend:
      if (message.entries.empty()) return fmt::format("{}, after {}", text, index);
      return fmt::format("{}, entries {}-{}", text, index + 1, index + message.entries.size());
    case MessageType::kAppendReply:
      return fmt::format("{}, up to {}", text, index);
    case MessageType::kCommit:
      return fmt::format("{}, index {}", text, message.commit.value);
    case MessageType::kPreVoteReply:
    case MessageType::kVoteReply:
      return text + ", granted";
    default:
      return text;
  }
}

class RaftProgram final : public Program {
 public:
  std::unique_ptr<Process> boot(const std::vector<std::string>& arguments,
                                Machine& machine) const override {
    return std::make_unique<RaftProcess>(
        parsed_or_exit<raft::ServerOptions>(raft::parse_options(arguments)), machine);
  }
  bool is_instrumented() const override { return true; }
  std::vector<std::string_view> message_types() const override { return raft::message_types(); }
  std::string_view type_of(std::string_view message) const override {
    return raft::message_type(message);
  }

  std::string describe(std::string_view bytes) const override {
    const auto decoded = raft::decode(bytes, raft::kNobody);
    if (!decoded) return "malformed";
    if (const auto* message = std::get_if<raft::Message>(&*decoded))
      return describe_protocol(*message);
    if (const auto* chunk = std::get_if<raft::SnapshotChunk>(&*decoded))
      return fmt::format("entry {}, byte {}", chunk->last_index.value, chunk->offset);
    return "";
  }
};

}  // namespace

const Program& raft_program() {
  static const RaftProgram program;
  return program;
}

}  // namespace assay::sim
