#include "targets/adapters/etcd/etcd_actions.h"

#include <unistd.h>

#include <algorithm>

#include "checkers/base/formatting.h"
#include "targets/adapters/look_up.h"
#include "targets/adapters/operator_action.h"

namespace assay {
namespace {

// For rewriting or copying the database.
Nanos copy_timeout(const Layout& layout) { return seconds(10) + layout.data_time; }

constexpr const char* kEtcdBackup = "backup";

Callback<void> with_evidence(std::string evidence, Callback<std::string> done) {
  return [evidence = std::move(evidence), done = std::move(done)](const Result<void>& sent) {
    sent ? done(evidence) : done(sent.error());
  };
}

}  // namespace

std::vector<std::string> without_etcd_variables(const std::vector<std::string>& command) {
  std::vector<std::string> argv;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    const std::string name = text.substr(0, text.find('='));
    const bool is_theirs =
        name.starts_with("ETCD_") || name.starts_with("ETCDCTL_") || name.starts_with("ETCDUTL_");
    if (!is_theirs || name == "ETCD_UNSUPPORTED_ARCH") continue;  // that one is a user's consent
    if (argv.empty()) argv.emplace_back("env");
    argv.insert(argv.end(), {"-u", name});
  }
  argv.insert(argv.end(), command.begin(), command.end());
  return argv;
}

const EtcdActions::Action EtcdActions::kActions[] = {
    {"transfer", "the leader hands over to another voter", "leader", &EtcdActions::transfer},
    {"defragment", "a member rewrites its database file", "one", &EtcdActions::defragment}};

std::vector<OwnFault> EtcdActions::faults() const {
  std::vector<OwnFault> all;
  for (const Action& action : kActions)
    all.push_back(operator_action(action.kind, action.summary, action.victim));
  // A member saves its own state, however far behind it is.
  if (!tool("etcdctl").empty())
    all.emplace_back(operator_action(kEtcdBackup, "etcdctl snapshot save")).backup = {
        .point_in_time = true, .fresh = false};
  return all;
}

// Only beside the server, because that of another version may write another format.
std::string EtcdActions::tool(const char* name) const {
  const std::string server = look_up(server_);
  return server.empty() ? "" : look_up(server.substr(0, server.rfind('/') + 1) + name);
}

FaultCommands EtcdActions::backup_commands(const Layout& layout, const NodeInfo& node) const {
  const auto peer_url = [](const NodeInfo& peer) {
    return "http://" + endpoint(peer.address, peer.peer_port);
  };
  std::vector<std::string> members(layout.nodes.size());
  std::ranges::transform(layout.nodes, members.begin(),
                         [&](const NodeInfo& peer) { return peer.name + "=" + peer_url(peer); });
  const std::string file = backup_folder(node, layout.backup) + "/snapshot.db";
  // It would wait for ever for a member that is down.
  const CommandSpec save{
      .argv = without_etcd_variables(
          {tool("etcdctl"), "--endpoints=" + endpoint(node.address, node.client_port),
           fmt::format("--command-timeout={}ms", to_ms(copy_timeout(layout))), "snapshot", "save",
           file}),
      .env = {{"NO_PROXY", "*"}},
      .cwd = node.folder,
      .deadline = CommandSpec{}.deadline + layout.data_time};
  const CommandSpec restore{.argv = without_etcd_variables(
                                {tool(tool("etcdutl").empty() ? "etcdctl" : "etcdutl"), "snapshot",
                                 "restore", file, "--name=" + node.name, "--data-dir=data/etcd",
                                 fmt::format("--initial-cluster={}", fmt::join(members, ",")),
                                 "--initial-advertise-peer-urls=" + peer_url(node)}),
                            .cwd = node.folder,
                            .deadline = seconds(600)};
  return {.begin = save, .may_exit = false, .is_action = true, .restore = {restore}};
}

FaultCommands EtcdActions::fault_commands(const std::string& kind, const Layout& layout,
                                          const NodeInfo& node) const {
  if (kind == kEtcdBackup) return backup_commands(layout, node);
  const Action* action = std::ranges::find(kActions, kind, &Action::kind);
  ASSAY_CHECK(action != std::end(kActions), "no action %s", kind.c_str());
  return {.may_exit = false,
          .request = [this, action, &layout, &node](Loop& loop, Callback<std::string> done) {
            (this->*action->send)({loop, layout, node, access_}, std::move(done));
          }};
}

void EtcdActions::transfer(const EtcdAdmin& admin, Callback<std::string> done) const {
  admin.list([this, admin, done = std::move(done)](const Result<EtcdMemberList>& listed) {
    if (!listed) return done(listed.error());
    std::vector<int> voters;
    for (const auto& [node, member] : *listed)
      if (node != admin.node.index && !member.is_learner) voters.push_back(node);
    if (voters.empty()) return done(environment_error("there is no other voter"));
    const int successor = voters[rng_.below(voters.size())];
    // Raft abandons a transfer after one election timeout, but the request would wait for ever.
    admin.post("/v3/maintenance/transfer-leadership",
               fmt::format(R"({{"targetID":{}}})", Value(listed->at(successor).id).to_json()),
               with_evidence("handed over to " + admin.layout.nodes[successor].name, done),
               election_timeout_ + seconds(1));
  });
}

void EtcdActions::defragment(const EtcdAdmin& admin, Callback<std::string> done) const {
  admin.post("/v3/maintenance/defragment", "{}", with_evidence("defragmented", std::move(done)),
             copy_timeout(admin.layout));
}

}  // namespace assay
