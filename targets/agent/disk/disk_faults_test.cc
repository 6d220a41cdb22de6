// The disk program in the agent's hands: its answers, its end, and what is left of it.
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>

#include "targets/testing/agent_under_test.h"
#include "targets/agent/disk/disk_mount.h"
#include "targets/agent/disk/disk_program.h"
#include "targets/agent/process/proc_fs.h"
#include "targets/agent/process/send_signal.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::agent {
namespace {

class DiskFaults : public testing::Test {
 protected:
  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_fuse());
    std::filesystem::create_directory(data());
  }
  std::string data() const { return scratch_.path("data"); }
  std::set<std::string> beside_data() const {
    std::set<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(scratch_.path()))
      names.insert(entry.path().filename());
    names.erase("data");
    return names;
  }
  // The pids of the disk program and the sync relay.
  std::vector<pid_t> prepare(AgentUnderTest& agent, const std::string& kind) const {
    const json reply =
        agent.ask({{"do", "prepare"}, {"kind", kind}, {"settings", {{"folder", data()}}}});
    EXPECT_TRUE(reply.contains("env")) << reply;
    const auto children = children_of(agent.pid());
    EXPECT_EQ(children.size(), 2u);
    return children;
  }
  static bool is_mounted(const AgentUnderTest& agent) {
    return read_whole("/proc/self/mounts").find(disk_mount_name(agent.run_id(), "n1")) !=
           std::string::npos;
  }

  ScratchFolder scratch_;
};

TEST_F(DiskFaults, AFolderThatTheyArePreparedForCanBeRemovedWhole) {
  const std::string folder = scratch_.path("node");
  std::filesystem::create_directories(folder + "/data");
  AgentUnderTest agent({.args = {"--data", folder}});
  ASSERT_TRUE(agent
                  .ask({{"do", "prepare"},
                        {"kind", "power-loss"},
                        {"settings", {{"folder", folder + "/data"}}}})
                  .contains("env"));
  std::ofstream(folder + "/data/file") << "not synced";
  const json reply = agent.ask({{"do", "rm"}, {"path", folder}});
  EXPECT_FALSE(reply.contains("error")) << reply;
  EXPECT_FALSE(std::filesystem::exists(folder));
}

TEST_F(DiskFaults, AnAnswerThatComesTooLateIsNotTakenForTheNextOne) {
  DiskMount disk("assay-disk-test", 50);
  ASSERT_TRUE(disk.mount(data()));
  send_signal(disk.program(), SIGSTOP);
  EXPECT_FALSE(disk.ask("names posix"));
  send_signal(disk.program(), SIGCONT);
  Result<std::string> answer = environment_error("not asked");
  ASSERT_TRUE(eventually([&] { return (answer = disk.ask("look")).ok(); }));
  EXPECT_EQ(*answer, "failed=0 refused=0 delayed=0");
  EXPECT_EQ(*disk.ask("names journal"), "");
}

TEST_F(DiskFaults, TheAgentsEndLeavesTheFolderAsItWasSeenAndNothingElse) {
  AgentUnderTest agent;
  prepare(agent, "power-loss");
  agent.start_shell("d", "echo one >" + data() + "/a; setsid sleep 1000 & wait");
  ASSERT_TRUE(eventually([&] { return read_whole(data() + "/a") == "one\n"; }));
  agent.ask({{"do", "close"}});
  EXPECT_FALSE(is_mounted(agent));
  EXPECT_EQ(agent.wait(), 0);
  EXPECT_EQ(read_whole(data() + "/a"), "one\n");
  EXPECT_EQ(beside_data(), std::set<std::string>{});
}

TEST_F(DiskFaults, TheEndOfTheirProgramIsToldAsALossOfWhatWasPrepared) {
  for (const size_t which : {0, 1}) {
    AgentUnderTest agent;
    send_signal(prepare(agent, "disk-full").at(which), SIGKILL);
    const json lost = agent.event("fault-lost");
    EXPECT_EQ(lost["kind"], "disk-full");
    EXPECT_EQ(lost["why"], "FUSE helper: killed by signal 9 (Killed)");
    agent.ask({{"do", "close"}});
    EXPECT_FALSE(is_mounted(agent));
  }
}

TEST_F(DiskFaults, AfterAFailedSyncDroppingTheCacheShowsTheDisk) {
  AgentUnderTest agent;
  prepare(agent, "disk-error");
  const auto shell = [&](const char* script) {
    return agent.ask({{"do", "run"}, {"argv", {"sh", "-c", script}}, {"cwd", data()}})["stdout"];
  };
  const char* drop_and_read = "dd if=a iflag=nocache count=0 && cat a";
  shell("printf one >a; sync a; printf two 1<>a");
  EXPECT_EQ(shell(drop_and_read), "two") << "a dirty page stays";
  agent.start_shell("d", "cd " + data() + "; while printf $((i += 1)) 1<>a && sync a; do :; done");
  ASSERT_EQ(agent.ask({{"do", "fault"}, {"kind", "disk-error"}, {"daemon", "d"}})["bit"], true);
  const json cached = shell("cat a");
  EXPECT_NE(shell(drop_and_read), cached);
}

TEST_F(DiskFaults, OnlyAReadOfTheStoreFailsAndTheEndReportsALateOne) {
  AgentUnderTest agent;
  prepare(agent, "disk-error");
  std::ofstream(data() + "/a") << "one";
  agent.start_shell("d", "cd " + data() + "; until test -e go; do sleep 0.01; done; cat a || touch failed; exec sleep 1000");
  const json begun = agent.ask({{"do", "fault"}, {"kind", "disk-error"}, {"daemon", "d"}, {"settings", {{"call", "read"}}}});
  EXPECT_EQ(begun["installed"], true);
  EXPECT_EQ(begun["bit"], false);
  EXPECT_EQ(agent.ask({{"do", "run"}, {"argv", {"sh", "-c", "cat a; touch go"}}, {"cwd", data()}})["stdout"], "one");
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(data() + "/failed"); }));
  EXPECT_EQ(agent.ask({{"do", "unfault"}, {"kind", "disk-error"}})["bit"], true);
}

TEST_F(DiskFaults, TheFilesAreKeptAsThePowerLossLeftThem) {
  AgentUnderTest agent;
  prepare(agent, "power-loss");
  agent.start_shell("d", "cd " + data() + "; echo one >a; sync; for i in $(seq 30); do echo two >$i; done; exec sleep 1000");
  ASSERT_TRUE(eventually([&] { return read_whole(data() + "/30") == "two\n"; }));
  const json lost = agent.ask({{"do", "fault"}, {"kind", "power-loss"}, {"daemon", "d"}});
  EXPECT_NE(lost.dump().find(" s old: "), std::string::npos) << lost;
  std::ofstream(data() + "/a") << "repaired";
  const std::string copy = scratch_.path("after-disk-fault/");
  EXPECT_EQ(read_whole(copy + "a"), "one\n");
  for (int i = 1; i <= 30; ++i)
    EXPECT_EQ(read_whole(copy + std::to_string(i)), read_whole(data() + "/" + std::to_string(i)));
}

TEST_F(DiskFaults, SyncAndSyncfsMakeAllOfTheirFileSystemDurable) {
  AgentUnderTest agent;
  prepare(agent, "power-loss");
  const std::pair<const char*, bool> commands[] = {{"sync", true}, {"sync -f .", true}, {"sync -f /dev", false}};
  for (const auto& [command, durable] : commands) {
    agent.start_shell("d", "cd " + data() + "; for i in $(seq 30); do echo one >$i; done; " + command +
                               " && touch done; exec sleep 1000");
    ASSERT_TRUE(eventually([&] { return std::filesystem::exists(data() + "/done"); })) << command;
    const json lost = agent.ask({{"do", "fault"}, {"kind", "power-loss"}, {"daemon", "d"}});
    int kept = 0;
    for (int i = 1; i <= 30; ++i) kept += read_whole(data() + "/" + std::to_string(i)) == "one\n";
    EXPECT_EQ(kept == 30, durable) << command << ": " << lost;
    agent.ask({{"do", "run"}, {"argv", {"sh", "-c", "rm -f ./*; sync"}}, {"cwd", data()}});
  }
}

}  // namespace
}  // namespace assay::agent
