// Described stores with groups, against real servers.
#include <gmock/gmock.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "harness/e2e/program.h"
#include "targets/backends/process/lab/lab.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class GroupedStores : public testing::Test {
 protected:
  Ended run_on(const std::string& target, std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {"run", "--target", target, "--rate", "200"});
    Launch launch = assay(std::move(arguments));
    launch.folder = scratch_.path();
    return e2e::run(launch);
  }
  Ended run_on_redis_cluster(std::vector<std::string> arguments) const {
    arguments.insert(arguments.end(), {"--set", "valkey-cluster.program=redis-server", "--set",
                                       "valkey-cluster.cli=redis-cli", "--workload", "churn"});
    return run_on("valkey-cluster", std::move(arguments));
  }
  std::string latest(const std::string& file) const {
    return text_of_file(scratch_.path() + "/results/runs/latest/" + file);
  }

  const std::string gateways_ =
      source_dir() + "/targets/adapters/examples/groups/etcd-gateways.json";
  ScratchFolder scratch_;
};

TEST_F(GroupedStores, GatewaysDoNotCountAsVoters) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  const Ended ended = run_on(
      gateways_, {"--nemesis", "partition:n1+n2/n3+gateway,kill:n1+n2", "--time-limit", "6s"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(latest("report.html"), testing::HasSubstr("member (n1 n2 n3), gateway (n4 n5)"));
}

TEST_F(GroupedStores, ALearnerDoesNotCountAsAVoter) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd") + prerequisites::missing_program("curl"));
  const Ended ended = run_on(source_dir() + "/targets/adapters/examples/groups/etcd-learner.json",
                             {"--nemesis", "partition:n1+n2/n3+n4+gateway", "--time-limit", "4s"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(latest("history.jsonl"), testing::HasSubstr(R"("role":"learner")"));
}

TEST_F(GroupedStores, AnUpgradeUnderKillsTakesTheMembersBeforeTheGateways) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  const std::string next = scratch_.path() + "/next-etcd";
  std::ofstream(next) << "#!/bin/sh\nexec etcd \"$@\"\n";
  std::filesystem::permissions(next, std::filesystem::perms::owner_all);
  const Ended ended = run_on(
      gateways_, {"--nemesis", "upgrade,kill", "--episodes", "upgrade", "--sequences", "none",
                  "--set", "upgrade.program=" + next, "--time-limit", "2s", "--min-faults", "8"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::string history = latest("history.jsonl");
  const auto upgrade_of = [&](const std::string& node) {
    return history.find(node + ": upgrading to");
  };
  EXPECT_LT(std::max({upgrade_of("n1"), upgrade_of("n2"), upgrade_of("n3")}),
            std::min(upgrade_of("n4"), upgrade_of("n5")));
  EXPECT_NE(std::max(upgrade_of("n4"), upgrade_of("n5")), std::string::npos);
}

TEST_F(GroupedStores, NodesShareHostsButThenHaveNoNetworkFaults) {
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd") + prerequisites::missing_lab());
  const std::string name = "g" + std::to_string(::getpid());
  const auto lab = lab_up({.name = name, .nodes = 2, .hidden = driver_folders(scratch_)});
  ASSERT_TRUE(lab) << lab.error().message;
  const Ended cut = run_on(gateways_, {"--hosts", lab->hosts_file(), "--nemesis", "partition"});
  const Ended killed = run_on(
      gateways_, {"--hosts", lab->hosts_file(), "--nemesis", "kill:n3", "--time-limit", "3s"});
  EXPECT_TRUE(lab_down(name));
  EXPECT_EQ(cut.code, 254);
  EXPECT_THAT(cut.err, testing::HasSubstr("a host for each of the 5 nodes"));
  EXPECT_EQ(killed.code, 0) << killed.out << killed.err;
}

TEST_F(GroupedStores, AScriptSignalsOneDaemonAndTheOthersKeepRunning) {
  ASSAY_SKIP_IF(prerequisites::missing_program("redis-server"));
  std::ofstream(scratch_.path() + "/pair.json")
      << R"({"name": "pair", "client": {"protocol": "resp"},
    "claims": {"read": "linearizable", "durable": "process"},
    "start": ["redis-server", "--port", "{client_port}", "--protected-mode", "no", "--appendonly", "yes"],
    "groups": {"idle": {"nodes": 1, "type": "stateless"},
               "store": {"nodes": 1, "clients": true, "daemons": {"side": ["sh", "-c", "echo up >>side.log; exec sleep 600"]}}},
    "faults": {"kill-server": {"daemon": "start", "signal": "KILL"}, "stop-side": {"daemon": "side", "signal": "STOP"}}})";
  std::ofstream(scratch_.path() + "/spec.json")
      << R"({"workload": "script", "nemesis": "none", "script": [
    {"nemesis": "begin", "fault": "stop-side", "node": "n2"}, {"on": "n2", "f": "write", "key": "k", "value": 1},
    {"nemesis": "begin", "fault": "kill-server", "node": "n2"}, {"on": "n2", "f": "read", "key": "k"},
    {"nemesis": "end", "fault": "kill-server", "node": "n2"}, {"nemesis": "kill", "node": "n1"},
    {"on": "n2", "f": "read", "key": "k", "until_ok": "20s"}]})";
  const Ended ended = run_on("./pair.json", {"spec.json"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_EQ(latest("nodes/n2/side.log"), "up\n");
  EXPECT_THAT(latest("nodes/n2/node.log"), testing::HasSubstr("DB loaded from append only file"));
  EXPECT_THAT(latest("history.jsonl"), testing::HasSubstr("stop-stop-side"));
}

TEST_F(GroupedStores, ClientsFollowMigratingSlots) {
  ASSAY_SKIP_IF(prerequisites::missing_program("redis-server"));
  const Ended ended = run_on_redis_cluster({"--nemesis", "migrate-slots", "--time-limit", "3s"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(latest("history.jsonl"), testing::HasSubstr("moved slots "));
  EXPECT_THAT(latest("history.jsonl"), testing::Not(testing::HasSubstr("\"ASK ")));
}

TEST_F(GroupedStores, AShardThatDoesNotFailOverIsBlocked) {
  ASSAY_SKIP_IF(prerequisites::missing_program("redis-server"));
  const Ended ended = run_on_redis_cluster({"--nemesis", "kill:shard2.leader", "--set",
                                            "valkey-cluster.no-failover=yes", "--recovery-time",
                                            "3s", "--time-limit", "3s", "--max-faults", "1",
                                            "--expect", "blocked:availability"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, testing::HasSubstr("on shard2"));
}

}  // namespace
}  // namespace assay::e2e
