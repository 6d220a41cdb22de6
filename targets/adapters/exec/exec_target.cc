#include "targets/adapters/exec/exec_target.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <filesystem>
#include <memory>
#include <utility>

#include "checkers/history/api_call.h"
#include "checkers/claims/claims.h"
#include "checkers/base/json_text.h"
#include "checkers/history/vocabulary.h"
#include "targets/adapters/exec/described_groups.h"
#include "targets/adapters/exec/grouped_target.h"
#include "targets/adapters/log_findings.h"
#include "targets/asio/asio_loop.h"
#include "targets/adapters/exec/deployment.h"
#include "checkers/base/formatting.h"
#include "targets/adapters/exec/described_claims.h"
#include "targets/adapters/exec/described_membership.h"
#include "targets/adapters/exec/endpoints.h"
#include "targets/adapters/exec/number_options.h"
#include "targets/adapters/exec/program_connector.h"
#include "targets/adapters/exec/running_cluster.h"

namespace assay::exec {
namespace {

constexpr Nanos kQuestionDeadline = seconds(1);
constexpr const char* kAllowCompaction = "allow-compaction";
constexpr Nanos kDiagnosisMax = seconds(5);
constexpr int kRestoreTimeFactor = 10;  // on the time for a backup

// An answer that is given once, by whoever is first, and what must live until then.
struct Question {
  Callback<Value> done;
  std::unique_ptr<boost::asio::ip::tcp::socket> socket;
  std::unique_ptr<Program> program;
  std::string printed;
  std::string if_silent = "timeout";

  void answer(Result<Value> value) {
    socket.reset();
    program.reset();
    if (auto first = std::exchange(done, nullptr)) first(std::move(value));
  }
};

// A program with a slash must be there; another one is looked for in PATH.
Result<void> check_executable(const std::string& file, const std::string& what) {
  if (file.find('/') == std::string::npos) {
    if (!agent::find_tool(file).empty()) return {};
    return environment_error("cannot run " + what + " " + file + ": not found in PATH");
  }
  std::error_code ignored;
  if (std::filesystem::is_directory(file, ignored))
    errno = EISDIR;
  else if (access(file.c_str(), X_OK) == 0)
    return {};
  return environment_error("cannot run " + what + " " + file + ": " + strerror(errno));
}

// What a session begins with: a look at a key that no workload uses.
Op first_request(const Description& description) {
  const Symbol key("assay-trial");
  const auto serves = [&](Symbol op) { return std::ranges::count(description.ops, op) > 0; };
  const Op usual = first_look(description.ops, key);
  if (serves(usual.f)) return usual;
  for (const ListedWorkload& workload : description.workloads)
    for (const OwnCall& call : workload.calls)
      if (!call.changes) return {.f = call.f, .key = key};
  for (const StockCall& stock : kStockCalls)
    if (stock.returns_value && serves(Symbol(stock.name))) return {.f = Symbol(stock.name), .key = key};
  return usual;
}

class ExecTarget : public Deployment, CustomFaults, ExistingCluster {
 public:
  ExecTarget(std::shared_ptr<const Description> description, TargetSettings settings, TargetSettings drawn)
      : Deployment(std::move(description), std::move(settings)), drawn_(std::move(drawn)) {
    if (d_->membership) membership_ = std::make_unique<DescribedMembership>(*this, *d_->membership);
    abilities_.membership = membership_.get();
    abilities_.custom_faults = this;
  }

  // Uses the cluster at its endpoints, if it has any, instead of starting one.
  Result<void> attach() {
    const std::string endpoints = filled_here(d_->endpoints);
    if (endpoints.empty() && (!d_->start.empty() || !d_->image.empty())) return open_image();
    const auto members = parse_endpoints(endpoints, d_->name + ".endpoints", "10.0.0.1:7000,db2:7000");
    if (!members) return members.error();
    for (const MemberUrl& member : *members) {
      // Client programs get only an address, so "https://" would promise what they do not do.
      if (member.scheme != UrlScheme::kNone)
        return input_error(d_->name + ".endpoints: expected HOST:PORT, found " + Value(member.text).to_json());
      running_.push_back(member.node);
      hosts_.push_back(member.host);
    }
    abilities_.daemons = nullptr;
    abilities_.existing_cluster = this;
    key_prefix_ = fresh_prefix();
    auto attached = std::make_shared<Description>(*d_);
    attached->claims.election_timeout_min = {};  // the leader may not be among the endpoints
    const TargetSettings::value_type allowed{kAllowCompaction, "true"};
    attached->claims.shared = std::find(settings_.begin(), settings_.end(), allowed) == settings_.end();
    if (attached->claims.shared) std::erase(attached->ops, f::compact);
    attached->claims.api.erase(ApiFeature::kConsecutive);  // it may have other clients
    d_ = std::move(attached);
    return {};
  }

  Result<void> choose_connector() {
    auto made = d_->protocol != nullptr ? protocol_connector() : own_program_connector();
    if (!made) return made.error();
    connector_ = std::move(*made);
    abilities_.client_programs = connector_->programs();
    return {};
  }

  std::string_view name() const override { return d_->name; }
  std::string protocol() const override { return connector_->protocol(); }
  ClientKind client_kind() const override { return connector_->client_kind(); }
  Nanos client_thread_cpu(Loop& loop) const override { return connector_->client_thread_cpu(loop); }
  bool is_described() const override { return true; }
  std::vector<std::string> binaries(const Layout& layout) const override {
    std::vector<std::string> files = Deployment::binaries(layout);
    for (std::string& file : connector_->files()) files.push_back(std::move(file));
    return files;
  }
  Claims claims() const override {
    Claims claims = claims_with_settings(d_->claims, d_->options_json, settings_);
    claims.compacts |= daemons() == nullptr;  // whatever an option says
    claims.routing |= connector_ && connector_->routes();
    return claims;
  }
  std::vector<Symbol> ops() const override { return d_->ops; }
  bool names_its_ops() const override { return d_->names_its_ops; }
  TargetSettings drawn() const override { return drawn_; }
  std::vector<StoreView> views() const override { return d_->views; }
  std::vector<ListedWorkload> workloads() const override {
    std::vector<ListedWorkload> listed = d_->workloads;
    for (ListedWorkload& workload : listed)
      for (std::string& word : workload.command) word = filled_here(word);
    return listed;
  }
  std::vector<NodeInfo> running_nodes() const override { return running_; }
  std::optional<int> nodes_min() const override { return d_->nodes_min; }
  int nodes_max() const override { return d_->nodes_max; }
  Result<void> fits(int nodes) const override {
    if (nodes <= nodes_max()) return connector_->fits(nodes);
    return input_error(fmt::format("--nodes: expected at most {} for {}, found {}", nodes_max(), d_->name, nodes));
  }
  Nanos ready_within() const override { return d_->ready.within; }
  std::string advice_on_silence(const NodeInfo& node) const override {
    switch (nodes_[node.index].asked) {
      case Asked::kPort:
        return fmt::format(R"("start" must listen on {{address}} and {{client_port}}, here {}, unless "ready.tcp" is false)",
                           endpoint(node.address, node.client_port));
      case Asked::kReadyCommand:
        return R"("ready.command" must exit 0 within 1s)";
      case Asked::kStatus:
        break;
    }
    return fmt::format("{} within 1s (its output goes to nodes/{}/client.log)",
                       d_->client_status ? R"("client" must answer a first read, and then the request status)" : R"("status" must print the status)", node.name);
  }
  std::vector<std::string> upgrade_order() const override { return d_->upgrade_order; }
  std::optional<Nanos> restart_delay(int, int code) const override {
    return d_->supervisor.restart_on.contains(code) ? std::optional(d_->supervisor.delay) : std::nullopt;
  }

  std::vector<CommandSpec> farewells(const Layout& layout, const NodeInfo& node) const override {
    return commands({&d_->stop}, layout, node, seconds(2));
  }
  std::optional<CommandSpec> diagnosis(const Layout& layout, const NodeInfo& node) const override {
    auto made = commands({&d_->diagnose}, layout, node, kDiagnosisMax);
    if (made.empty()) return std::nullopt;
    return std::move(made[0]);
  }
  std::vector<OwnFault> faults() const override { return {d_->faults.begin(), d_->faults.end()}; }
  std::vector<std::string> moments() const override { return d_->moments; }
  FaultCommands fault_commands(const std::string& kind, const Layout& layout,
                               const NodeInfo& node) const override {
    const auto fault = std::find_if(d_->faults.begin(), d_->faults.end(),
                                    [&](const DescribedFault& f) { return f.kind == kind; });
    ASSAY_CHECK(fault != d_->faults.end(), "no fault %s", kind.c_str());
    const auto make = [&](const Command& command) {
      if (command.empty()) return CommandSpec{};
      if (fault->is_action() || !fault->daemon.empty()) return command_about(nullptr, command, layout, node, fault->within);
      return command_on_machine(command, layout, node, fault->within);  // it may need privileges
    };
    FaultCommands made{.begin = make(fault->begin), .end = {}, .verify = make(fault->verify), .restarts = !fault->daemon.empty()};
    made.may_exit = fault->may_exit;
    made.is_action = fault->is_action();
    made.restore = {make(fault->before_start), make(fault->after_start)};
    made.restore.before_start.deadline = made.restore.after_start.deadline = fault->within * kRestoreTimeFactor;
    if (!fault->end.empty()) made.end = make(fault->end);
    return made;
  }
  std::vector<std::string> logs(const Layout& layout, const NodeInfo& node) const override {
    std::vector<std::string> paths = filled(d_->logs, layout, node);
    for (std::string& path : paths)
      if (!path.empty()) path = (std::filesystem::path(node.folder) / path).lexically_normal();
    return paths;
  }

  void begin(const Layout& layout, Nanos op_timeout, int clients) override {
    layout_ = layout;
    connector_->begin(layout, op_timeout, clients);
    nodes_.clear();
    for (const NodeInfo& node : layout.nodes) {
      nodes_.emplace_back();
      nodes_.back().complaints = std::make_shared<Complaints>();
      if (!folder_here(node).empty()) nodes_.back().complaints->path = folder_here(node) + "/client.log";
    }
  }

  void open_client(Loop& loop, const NodeInfo& node,
                   Callback<std::unique_ptr<Client>> done) override {
    if (!key_prefix_.empty()) {
      done = [prefix = key_prefix_, opened = std::move(done)](Result<std::unique_ptr<Client>> client) {
        if (client) *client = with_key_prefix(std::move(*client), prefix);
        opened(std::move(client));
      };
    }
    connector_->open_client(loop, node, std::move(done));
  }
  void try_clients(Loop& loop, Callback<void> done) override { connector_->try_clients(loop, std::move(done)); }

  void end() override {
    connector_->end();
    nodes_.clear();
  }

  void status(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    auto question = std::make_shared<Question>();
    question->done = std::move(done);
    loop.at(loop.now() + kQuestionDeadline,
            [question] { question->answer(environment_error(question->if_silent)); });
    if (!d_->ready.tcp) return ask_ready(loop, node, std::move(question));
    boost::asio::io_context* io = context_of(loop);
    if (io == nullptr) {
      return loop.post([question] { question->answer(environment_error("no sockets")); });
    }
    using boost::asio::ip::tcp;
    boost::system::error_code bad;
    const auto address = boost::asio::ip::make_address(node.address, bad);
    question->socket = std::make_unique<tcp::socket>(*io);
    question->socket->async_connect(
        tcp::endpoint(address, static_cast<uint16_t>(node.client_port)),
        [this, &loop, node, question](const boost::system::error_code& error) {
          if (!question->done) return;
          if (!error) return ask_ready(loop, node, question);
          nodes_[node.index].ready = false;
          nodes_[node.index].asked = Asked::kPort;
          const bool refused = error == boost::asio::error::connection_refused;
          question->answer(environment_error(refused ? "refused" : error.message()));
        });
  }

  void chain(Loop& loop, const NodeInfo& node, int64_t count, Callback<Value> done) override {
    // A running cluster holds other data, and a lone node has nothing to be compared with.
    if (d_->hashes && count > 0 && daemons() != nullptr && nodes_.size() > 1)
      return connector_->hash(loop, node, std::move(done));
    loop.post([done = std::move(done)] { done(Value()); });
  }

  std::string_view log_finding(std::string_view line) const override {
    for (const std::string& text : d_->harmless)
      if (line.find(text) != std::string_view::npos) return {};
    return classify_log_line(line, d_->findings);
  }

  std::string_view log_pattern(std::string_view line) const override {
    for (const auto& [text, finding] : d_->findings)
      if (line.find(text) != std::string_view::npos && !is_sanitizer_report(line)) return text;
    return {};
  }

 private:
  enum class Asked : uint8_t { kPort, kReadyCommand, kStatus };  // in this order

  struct Member {
    Asked asked = Asked::kPort;  // how far the latest question came
    std::string late_error;      // of a client program that is too slow to fail within a question
    bool ready = false;  // its port has been open since its `ready` command exited 0
    std::shared_ptr<Complaints> complaints;
  };

  static const std::string& folder_here(const NodeInfo& node) {
    return node.local_folder.empty() ? node.folder : node.local_folder;
  }

  // Runs on this machine, wherever the node is.
  ProgramSpec program(const Command& command, NodeInfo node) const {
    node.bin_dir.clear();
    ProgramSpec spec;
    spec.child.argv = filled(command, layout_, node);
    spec.child.env = environment(layout_, node);
    spec.child.cwd = folder_here(layout_.nodes[node.index]);
    spec.complaints = nodes_[node.index].complaints;
    return spec;
  }

  ProgramConnectorOptions program_options() const {
    return {.errors = std::shared_ptr<const ErrorTable>(d_, &d_->errors),
            .first_request = first_request(*d_),
            .concurrent = d_->concurrent};
  }

  Result<std::unique_ptr<Connector>> own_program_connector() const {
    // What depends on the node is known only when there are nodes.
    if (d_->client[0].find('{') == std::string::npos || d_->client[0].starts_with("{bin}/")) {
      const std::string file = filled_here(d_->client[0]);
      if (file.find('/') != std::string::npos && !file.starts_with('/'))
        return input_error(d_->file + ": client: expected a program in PATH, or {bin}/" +
                           file + ", found \"" + file + "\"");
      if (auto there = check_executable(file, "the client program"); !there) return there.error();
    }
    ProgramConnectorOptions options = program_options();
    options.program = [this](const NodeInfo& node) { return program(d_->client, node); };
    if (!d_->held_client.empty() && claims().routing)
      options.held_program = [this](const NodeInfo& node) { return program(d_->held_client, node); };
    return make_program_connector(std::move(options));
  }

  Result<std::unique_ptr<Connector>> protocol_connector() const {
    ProtocolContext context{.owner = d_->file + ": client", .options = d_->protocol_options, .hosts = hosts_};
    for (auto& option : context.options) option.second = filled_here(option.second);
    context.run_program = [this](const Command& argv, const Command& files) -> Result<std::unique_ptr<Connector>> {
      if (auto there = check_executable(argv[0], "the client program"); !there) return there.error();
      ProgramConnectorOptions options = program_options();
      options.concurrent = true;
      options.files = files;
      options.program = [this, argv](const NodeInfo& node) {
        ProgramSpec spec = program({}, node);
        spec.child.argv = argv;
        return spec;
      };
      return make_program_connector(std::move(options));
    };
    return d_->protocol->make(context);
  }

  void ask_ready(Loop& loop, const NodeInfo& node, std::shared_ptr<Question> question) {
    question->socket.reset();
    const bool known = nodes_[node.index].ready && d_->ready.tcp;
    if (d_->ready.command.empty() || known) return ask_status(loop, node, std::move(question));
    nodes_[node.index].asked = Asked::kReadyCommand;
    ProgramSpec ready = program(d_->ready.command, node);
    ready.complaints = nullptr;  // it fails at every start, which would look like crashes of the client
    run(loop, std::move(ready), question,
        [this, &loop, node](std::shared_ptr<Question> asked) {
          nodes_[node.index].ready = true;
          ask_status(loop, node, std::move(asked));
        });
  }

  void ask_status(Loop& loop, const NodeInfo& node, std::shared_ptr<Question> question) {
    nodes_[node.index].asked = Asked::kStatus;
    if (d_->client_status) {
      if (!nodes_[node.index].late_error.empty()) question->if_silent = nodes_[node.index].late_error;
      return connector_->status(loop, node, [this, index = node.index, weak = std::weak_ptr(question)](Result<Value> status) {
        const auto asked = weak.lock();
        const bool is_late = !asked || !asked->done;
        if (is_late || status) nodes_[index].late_error = status ? "" : status.error().message;
        if (!is_late) asked->answer(status ? looked_at(std::move(*status), index) : status);
      });
    }
    if (d_->status.empty()) {
      return loop.post([question] { question->answer(Value::object({})); });
    }
    run(loop, program(d_->status, node), question, [this, index = node.index](const std::shared_ptr<Question>& asked) {
      auto status = parse_json(asked->printed, "status");
      if (!status) return asked->answer(environment_error(status.error().message));
      asked->answer(looked_at(std::move(*status), index));
    });
  }

  // Runs a command on the driver's side; next() where it exits 0. The question's timer owns it.
  void run(Loop& loop, ProgramSpec command, const std::shared_ptr<Question>& question,
           std::function<void(const std::shared_ptr<Question>&)> next) {
    boost::asio::io_context* io = context_of(loop);
    if (io == nullptr) {
      return loop.post([question] { question->answer(environment_error("no sockets")); });
    }
    const std::weak_ptr<Question> weak = question;
    question->printed.clear();
    const std::string name = std::filesystem::path(command.child.argv[0]).filename();
    auto started = Program::start(*io, loop, std::move(command),
                                  {.on_line =
                                       [weak](std::string_view line) {
                                         const auto q = weak.lock();
                                         if (q && q->printed.size() < kLineMax)
                                           q->printed.append(line).push_back('\n');
                                       },
                                   .on_end =
                                       [weak, name, next = std::move(next)](
                                           const std::string& how, const agent::ExitStatus* exit) {
                                         const auto q = weak.lock();
                                         if (!q || !q->done) return;
                                         if (exit != nullptr && *exit == agent::ExitStatus{})
                                           return next(q);
                                         q->answer(environment_error(name + " " + how));
                                       }});
    if (!started) {
      return loop.post([question, error = started.error()] { question->answer(error); });
    }
    question->program = std::move(*started);
    question->program->end_input();
  }

  bool are_nodes_beside(int node, const Value& names) const {
    const Topology topology = layout_.topology();
    return names.is_array() && std::ranges::all_of(names.as_array(), [&](const Value& name) {
             return name.is_string() && topology[topology.group_of(node)].contains(topology.index_of(name.as_symbol()));
           });
  }

  // Checkers compare who names whom leader, and believe it: so it must be one of our names. Without
  // a leader nothing else that is said about Raft has a meaning.
  Result<Value> looked_at(Value status, int index) const {
    if (!status.is_object())
      return environment_error("status: expected an object, found " + status.to_json());
    const Value& leader = status["leader"];
    const Value& voters = status["voters"];
    // A cluster that runs already has its own node names, and other writers.
    if ((leader.is_null() && voters.is_null()) || daemons() == nullptr) return Value::object({{Symbol("role"), status["role"]}});
    if (!voters.is_null() && !are_nodes_beside(index, voters))
      return environment_error(
          fmt::format(R"(status: expected names of nodes in its group as "voters", found {:.200})", voters.to_json()));
    if (leader.is_null()) return Value::object({{Symbol("role"), status["role"]}, {Symbol("voters"), voters}});
    bool known = leader == Value("");
    for (const NodeInfo& node : layout_.nodes) known |= leader == Value(node.name);
    if (known) return status;
    return environment_error("status: expected a node name as \"leader\", found " +
                             leader.to_json());
  }

  const TargetSettings drawn_;
  std::vector<NodeInfo> running_;
  std::vector<std::string> hosts_;  // of running_, as the user named them
  std::string key_prefix_;
  std::unique_ptr<Connector> connector_;
  std::unique_ptr<DescribedMembership> membership_;
  Layout layout_;
  std::vector<Member> nodes_;
};

Result<std::unique_ptr<Target>> make_exec_target(std::shared_ptr<const Description> description,
                                                 TargetSettings settings, uint64_t seed) {
  auto drawn = settle_numbers(description->name, description->options_json, seed, settings);
  if (!drawn) return drawn.error();
  auto target = std::make_unique<ExecTarget>(std::move(description), std::move(settings), std::move(*drawn));
  if (auto valid = target->check_settings(); !valid) return valid.error();
  if (auto attached = target->attach(); !attached) return attached.error();
  if (auto chosen = target->choose_connector(); !chosen) return chosen.error();
  return std::unique_ptr<Target>(std::move(target));
}

Result<std::unique_ptr<Target>> make_described_target(const std::shared_ptr<const Description>& description,
                                                      const TargetSettings& settings, uint64_t seed) {
  if (description->parts.empty()) return make_exec_target(description, settings, seed);
  TargetsByKind parts;
  for (const Description& part : description->parts) {
    auto target = make_exec_target({description, &part}, settings, seed);
    if (!target) return target;
    parts[part.group_kind] = std::move(*target);
  }
  return grouped_target(description->groups, std::move(parts));
}

// An unknown name is reported like any other value that an option does not allow.
const Description& chosen_layout(const Description& description, const TargetSettings& settings) {
  for (size_t i = 0; i < description.layouts.size(); ++i) {
    const TargetSettings::value_type choice{kLayoutOption, description.option_values.at(kLayoutOption)[i]};
    if (std::ranges::count(settings, choice) > 0) return description.layouts[i];
  }
  return description;
}

}  // namespace

TargetInfo exec_target(Description description) {
  const auto shared = std::make_shared<const Description>(std::move(description));
  TargetInfo info;
  info.name = shared->name;
  info.summary = shared->summary;
  info.options = shared->options;
  info.warnings = shared->warnings;
  info.token_kinds = described_token_kinds(shared->options_json);
  if (!shared->endpoints.empty() && std::count(shared->ops.begin(), shared->ops.end(), f::compact) > 0)
    info.options.push_back({kAllowCompaction, "false",
                            "let workloads compact a running cluster, which affects ALL its keys"});
  info.make = [shared](const TargetInfo::Settings& settings, uint64_t seed) {
    return make_described_target({shared, &chosen_layout(*shared, settings)}, settings, seed);
  };
  return info;
}

std::vector<TargetInfo> described_targets(const std::string& folder) {
  std::vector<TargetInfo> targets;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored)) {
    if (!entry.is_directory(ignored)) continue;
    const std::string name = entry.path().filename();
    auto description = read_description(entry.path() / (name + ".json"));
    if (description) {
      targets.push_back(exec_target(std::move(*description)));
      continue;
    }
    const auto refuse = [error = description.error()](const TargetSettings&, uint64_t) {
      return Result<std::unique_ptr<Target>>(error);
    };
    targets.push_back({.name = name, .summary = description.error().message, .make = refuse});
  }
  std::sort(targets.begin(), targets.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return targets;
}

}  // namespace assay::exec
