#include "targets/agent/process/memory_watch.h"

#include <gmock/gmock.h>
#include <signal.h>

#include <filesystem>

#include "targets/testing/agent_under_test.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::agent {
namespace {

class MemoryWatchTest : public testing::Test {
 protected:
  MemoryWatchTest() {
    for (const std::string& group : {job_, fault_}) std::filesystem::create_directory(group);
  }
  void watch() { watch_.watch({job_, {fault_}}); }

  ScratchFolder folder_;
  const std::string job_ = folder_.path("job"), fault_ = folder_.path("fault");
  MemoryWatch watch_;
};

TEST_F(MemoryWatchTest, ReportsEachNewKillInTheEnclosingGroupOnce) {
  for (const std::string file : {"memory.oom_control", "memory.events", "memory.events.local"}) {
    folder_.write("job/" + file, "oom 3\noom_kill 3\n");
    watch_ = {};
    watch();
    EXPECT_EQ(watch_.group_with_new_kill(), "") << file;
    folder_.write("job/" + file, "oom 4\noom_kill 4\n");
    watch();
    EXPECT_EQ(watch_.group_with_new_kill(), job_) << file;
    EXPECT_EQ(watch_.group_with_new_kill(), "") << file;
  }
}

TEST_F(MemoryWatchTest, AKillByTheLimitOfAFaultIsNoOutsideCause) {
  folder_.write("job/memory.events.local", "oom 0\noom_kill 0\n");
  watch();
  folder_.write("fault/memory.oom_control", "oom_kill 1\n");
  EXPECT_EQ(watch_.group_with_new_kill(), "");
  folder_.write("job/memory.events", "oom 1\noom_kill 1\n");
  folder_.write("fault/memory.events.local", "oom 1\noom_kill 1\n");
  EXPECT_EQ(watch_.group_with_new_kill(), "");
  folder_.write("fault/memory.events.local", "oom 1\noom_kill 2\n");
  EXPECT_EQ(watch_.group_with_new_kill(), fault_);
}

TEST(OutOfMemory, TheAgentReportsTheLimitOfItsJobBeforeTheExit) {
  ASSAY_SKIP_IF(prerequisites::missing_control_group_for("memory-limit"));
  const std::string name = "job" + std::to_string(::getpid());
  const auto job = ControlGroup::open("memory", name, "all");
  ASSERT_TRUE(job.ok()) << job.error().message;
  const std::string limit = "50000000";
  EXPECT_TRUE(job->write(job->is_v2() ? "memory.max" : "memory.limit_in_bytes", limit).ok());
  [[maybe_unused]] const auto has_swap =
      job->write(job->is_v2() ? "memory.swap.max" : "memory.swappiness", "0");
  {
    AgentUnderTest agent({.args = {"--no-beat"}});
    EXPECT_TRUE(job->take([&] { return std::vector{agent.pid()}; }).ok());
    const auto reports_shortage = [&](const std::string& script) {
      agent.start_shell("d", script);
      EXPECT_EQ(agent.event("exit")["signal"], SIGKILL);
      return std::ranges::any_of(agent.lines_so_far(), [](const json& line) {
        return line.value("event", "") == "no-memory";
      });
    };
    EXPECT_FALSE(reports_shortage("kill -KILL $$"));
    // It ends at 256 MiB, so that a limit without effect fails the test and not the machine.
    EXPECT_TRUE(reports_shortage("x=0123456789abcdef; for i in $(seq 24); do x=$x$x; done"));
  }
  EXPECT_TRUE(ControlGroup::remove(name, "all").ok());
}

}  // namespace
}  // namespace assay::agent
