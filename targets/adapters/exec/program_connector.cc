#include "targets/adapters/exec/program_connector.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "checkers/history/vocabulary.h"
#include "targets/adapters/exec/client_pool.h"
#include "targets/adapters/exec/exec_client.h"
#include "targets/adapters/exec/node_hash.h"

namespace assay::exec {
namespace {

constexpr Nanos kSilentProgramTimeout = seconds(5);  // for a status or a hash

class ProgramConnector : public Connector, ClientPrograms {
 public:
  explicit ProgramConnector(ProgramConnectorOptions options) : options_(std::move(options)) {
    if (!options_.held_program) return;
    ProgramConnectorOptions held = options_;
    held.program = std::exchange(held.held_program, nullptr);
    held.is_held = true;
    held_ = std::make_unique<ProgramConnector>(std::move(held));
  }

  std::string protocol() const override {
    return "client programs, driven by JSON lines over pipes";
  }
  ClientKind client_kind() const override {
    return options_.concurrent ? ClientKind::kProgramPerNode : ClientKind::kProgramPerWorker;
  }
  ClientPrograms* programs() override { return this; }
  std::vector<std::string> files() const override { return options_.files; }

  void begin(const Layout& layout, Nanos op_timeout, int clients) override {
    op_timeout_ = op_timeout;
    clients_ = clients;
    has_shards_ = std::ranges::any_of(layout.groups, &NodeGroup::shard);
    client_nodes_ = layout.topology().client_nodes();
    members_.clear();
    for (const NodeInfo& node : layout.nodes) members_.push_back({.node = node});
    if (held_) held_->begin(layout, op_timeout, clients / 3);
  }

  void end() override {
    for (const Member& member : members_)
      for (const auto& pool : {member.pool, member.newcomer})
        if (pool) pool->close();
    members_.clear();
    if (held_) held_->end();
  }

  void try_clients(Loop& loop, Callback<void> done) override {
    if (held_)
      done = [this, &loop, done](const Result<void>& usual) {
        usual ? held_->try_clients(loop, done) : done(usual);
      };
    struct Trial {
      size_t left;
      Callback<void> done;
    };
    const auto trial = std::make_shared<Trial>(Trial{client_nodes_.size(), std::move(done)});
    const int nodes = static_cast<int>(client_nodes_.size());
    for (const int node : client_nodes_) {
      const Member& member = members_[node];
      const auto filled = [trial, name = member.node.name](const Result<void>& result) {
        if (result && --trial->left > 0) return;
        const auto first = std::exchange(trial->done, nullptr);
        if (first) first(result ? result : environment_error(name + ": " + result.error().message));
      };
      // As many as will be needed, and one more.
      pool(loop, member.node).fill((clients_ + nodes - 1) / nodes + 1, filled);
    }
  }

  void open_client(Loop& loop, const NodeInfo& node,
                   Callback<std::unique_ptr<Client>> done) override {
    const NodeInfo& usual = members_[node.index].node;
    if (node.address == usual.address && node.client_port == usual.client_port)
      return pool(loop, node).take(std::move(done));
    // A session that has a connection already would not take the other address.
    loop.post([this, &loop, node, done = std::move(done)] { done(new_session(loop, node)); });
  }

  // One client of each node is kept for its status.
  void status(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    Member& member = members_[node.index];
    if (member.status_asked && loop.now() < *member.status_asked + kSilentProgramTimeout) return;
    if (member.status_asked || (member.status && !member.status->usable())) member.status.reset();
    member.status_asked = loop.now();
    if (member.status) return invoke_status(node.index, done);
    open_client(loop, node,
                [this, index = node.index, done](Result<std::unique_ptr<Client>> client) {
                  if (members_.empty()) return;
                  if (!client) {
                    members_[index].status_asked.reset();
                    return done(client.error());
                  }
                  members_[index].status = std::move(*client);
                  invoke_status(index, done);
                });
  }

  void hash(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    fetch_node_hash(loop, *this, node, op_timeout_ + kSilentProgramTimeout, std::move(done));
  }

 private:
  bool can_hold() const override { return held_ != nullptr; }
  void open_held_client(Loop& loop, const NodeInfo& node, Opened done) override {
    held_->open_client(loop, node, std::move(done));
  }

  void open_new_program(Loop& loop, const NodeInfo& node, Opened done) override {
    const auto start = [this, &loop, node] {
      return start_exec_client(loop, client_options(node));
    };
    auto& pool = members_[node.index].newcomer;
    pool = std::make_shared<ClientPool>(
        loop, ClientPool::Options{
                  .start = start, .first_request = options_.first_request, .takes_back = false});
    pool->take(std::move(done));
  }

  void open_new_held_program(Loop& loop, const NodeInfo& node, Opened done) override {
    held_->open_new_program(loop, node, std::move(done));
  }

  // An old program ends with its last session.
  void renew() override {
    for (Member& member : members_) {
      if (member.shared) member.shared->let_go();
      if (member.pool) member.pool->discard_idle();
      member.status.reset();
      member.status_asked.reset();
    }
    if (held_) held_->renew();
  }

  struct Member {
    NodeInfo node;
    std::shared_ptr<ClientPool> pool, newcomer;
    std::unique_ptr<SharedProgram> shared;
    std::unique_ptr<Client> status;
    std::optional<Nanos> status_asked;  // while it has not answered
  };

  RequestTo request_to(const NodeInfo& node) const {
    // The program gives up a little earlier than Assay does, so that it can say why.
    const Nanos margin = std::min(op_timeout_ / 10, milliseconds(100));
    return {node.name, endpoint(node.address, node.client_port), op_timeout_ - margin};
  }

  ExecClientOptions client_options(const NodeInfo& node) const {
    ProgramSpec program = options_.program(node);
    add_python_library(program.child.env);
    return {.program = std::move(program),
            .to = request_to(node),
            .errors = options_.errors,
            .concurrent = options_.concurrent,
            .is_held = options_.is_held};
  }

  // A command that contains the address needs a program of its own for another one.
  Result<std::unique_ptr<Client>> new_session(Loop& loop, const NodeInfo& node) {
    Member& member = members_[node.index];
    if (!options_.concurrent ||
        options_.program(node).child.argv != options_.program(member.node).child.argv)
      return start_exec_client(loop, client_options(node));
    if (!member.shared)
      member.shared = std::make_unique<SharedProgram>(
          loop, [this, usual = member.node] { return client_options(usual); });
    return member.shared->open_session(request_to(node));
  }

  ClientPool& pool(Loop& loop, const NodeInfo& node) {
    std::shared_ptr<ClientPool>& pool = members_[node.index].pool;
    if (pool) return *pool;
    ClientPool::Options options;
    options.start = [this, &loop, node] { return new_session(loop, node); };
    options.first_request = options_.first_request;
    options.tries_replacements = !has_shards_;
    pool = std::make_shared<ClientPool>(loop, std::move(options));
    return *pool;
  }

  void invoke_status(int index, const Callback<Value>& done) {
    members_[index].status->invoke({.f = f::status}, [this, index, done](const Op& answer) {
      if (members_.empty()) return;
      members_[index].status_asked.reset();
      if (answer.type == OpType::kOk) return done(answer.value);
      done(environment_error(answer.error ? answer.error->text : "no status"));
    });
  }

  const ProgramConnectorOptions options_;
  std::unique_ptr<ProgramConnector> held_;
  Nanos op_timeout_ = seconds(1);
  int clients_ = 0;
  bool has_shards_ = false;
  std::vector<int> client_nodes_;
  std::vector<Member> members_;
};

}  // namespace

std::unique_ptr<Connector> make_program_connector(ProgramConnectorOptions options) {
  return std::make_unique<ProgramConnector>(std::move(options));
}

void add_python_library(std::map<std::string, std::string>& env) {
  const char* inherited = std::getenv("PYTHONPATH");
  std::string& path = env.try_emplace("PYTHONPATH", inherited ? inherited : "").first->second;
  path += (path.empty() ? "" : ":") + share_folder() + "/libraries/python";
}

std::string share_folder() {
  std::error_code ignored;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", ignored);
  return program.parent_path().parent_path() / "share/assay";
}

}  // namespace assay::exec
