// For tests: a NodeCluster over scripted agents, in virtual time.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/claims/claims.h"
#include "targets/testing/scripted_agent.h"
#include "targets/backends/cluster/node_cluster.h"
#include "targets/api/virtual_loop.h"

namespace assay {

// Answers where its daemon runs.
class ScriptedStore : public Target, Daemons {
 public:
  ScriptedStore() { abilities_.daemons = this; }
  void set_membership(Membership* members) { abilities_.membership = members; }
  void set_custom_faults(CustomFaults* faults) { abilities_.custom_faults = faults; }

  std::vector<std::shared_ptr<ScriptedAgent::Script>> agents;  // by node
  std::string program = "d";
  using Silence = std::function<std::string(Nanos now)>;  // why it does not answer yet, or nothing
  Silence silence;

  std::string_view name() const override { return "scripted"; }
  Claims claims() const override { return {}; }
  std::vector<Symbol> ops() const override { return {}; }
  Result<DaemonSpec> daemon(const Layout&, const NodeInfo&) const override {
    return DaemonSpec{.name = "d", .argv = {program}};
  }
  std::optional<Nanos> restart_delay(int, int code) const override {
    return code == 75 ? std::optional(milliseconds(500)) : std::nullopt;
  }
  std::vector<std::string> binaries(const Layout&) const override { return {}; }
  void open_client(Loop&, const NodeInfo&, Callback<std::unique_ptr<Client>>) override {}
  void status(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    loop.post([done = std::move(done), agent = agents[node.index],
               why = silence ? silence(loop.now()) : ""] {
      if (!why.empty()) return done(environment_error(why));
      agent->runs ? done(Value(true)) : done(environment_error("refused"));
    });
  }
  void chain(Loop&, const NodeInfo&, int64_t, Callback<Value>) override {}
  std::string_view log_finding(std::string_view) const override { return ""; }
};

struct ScriptedCluster {
  explicit ScriptedCluster(int count, Membership* membership = nullptr, std::vector<NodeGroup> groups = {},
                           ScriptedStore::Silence silence = {}) {
    store.silence = std::move(silence);
    layout.groups = std::move(groups);
    store.set_membership(membership);
    upgraded.set_membership(membership);
    upgraded.program = "d2";
    std::vector<std::unique_ptr<DaemonHost>> nodes;
    for (int i = 0; i < count; ++i) {
      const std::string name = "n" + std::to_string(i + 1);
      layout.nodes.push_back(
          {.index = i, .name = name, .address = "10.0.0." + std::to_string(i + 1)});
      agents().push_back(std::make_shared<ScriptedAgent::Script>());
      auto node = std::make_unique<AgentNode>(loop, AgentNodeOptions{.name = name, .run_id = "r"});
      node->connect(std::make_unique<ScriptedAgent>(loop, name, agents()[i]), [](const auto&) {});
      nodes.push_back(std::move(node));
    }
    run_for(milliseconds(10));
    NodeClusterOptions options;
    options.upgrades = {{1, "program=new", &upgraded}};
    options.hooks = {
        .started = [this](int node) { events.push_back("start " + layout.nodes[node].name); },
        .exited =
            [this](int node, int, int, bool expected, std::string_view allowed_by) {
              events.push_back((expected ? "end " : "crash ") + layout.nodes[node].name);
              if (!allowed_by.empty()) events.back().append(" during ").append(allowed_by);
            },
        .exited_as_planned = [this](int node, int) { events.push_back("planned " + layout.nodes[node].name); },
        .logged = [](int, std::string_view) {},
        .awaited = [this](const std::string& what) { awaited.push_back(what); },
        .diagnosed = [](int, const std::string&) {},
        .leader = [this](int) { return leader; },
        .term = [this](int) { return term; },
        .listed = [this](int node, const std::set<int>& voters) { listed.emplace_back(node, voters); },
        .unlisted = [this](int, const Error& why) { events.push_back("unlisted: " + why.message); },
        .lost = [this](const Error& error) { lost.push_back(error.message); }};
    cluster =
        std::make_unique<NodeCluster>(loop, store, layout, std::move(nodes), std::move(options));
    std::optional<Result<void>> ready;
    cluster->set_up([&](Result<void> done) { ready = std::move(done); });
    while (!ready && loop.now() < seconds(60)) run_for(seconds(1));
    EXPECT_TRUE(ready && *ready);
    events.clear();
  }

  std::vector<std::shared_ptr<ScriptedAgent::Script>>& agents() { return store.agents; }
  void run_for(Nanos time) { loop.run(loop.now() + time); }

  VirtualLoop loop;
  ScriptedStore store, upgraded;
  Layout layout;
  std::vector<std::string> events, lost, awaited;  // what the cluster told
  std::vector<std::pair<int, std::set<int>>> listed;
  int leader = -1;
  int64_t term = -1;
  std::unique_ptr<NodeCluster> cluster;
};

}  // namespace assay
