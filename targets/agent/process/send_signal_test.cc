#include "targets/agent/process/send_signal.h"

#include <gtest/gtest.h>
#include <sys/wait.h>

#include "targets/agent/process/child.h"

namespace assay {
namespace {

// Signal 0 delivers nothing, so a failure of this test harms no process.
TEST(SendSignal, RefusesIdsThatMeanManyProcesses) {
  for (const SignalScope scope : {SignalScope::kProcess, SignalScope::kGroup}) {
    for (const pid_t id : {0, -1}) {
      EXPECT_FALSE(send_signal(id, 0, scope)) << id;
      EXPECT_EQ(errno, ESRCH);
    }
  }
  EXPECT_FALSE(send_signal(1, 0, SignalScope::kGroup));
}

TEST(SendSignal, ReachesAProcessOrItsGroup) {
  for (const SignalScope scope : {SignalScope::kProcess, SignalScope::kGroup}) {
    const auto child = agent::spawn({.argv = {"sleep", "600"}});
    ASSERT_TRUE(child.ok());
    EXPECT_FALSE(send_signal(-*child, 0, scope));
    ASSERT_TRUE(send_signal(*child, SIGTERM, scope));
    int status = 0;
    ::waitpid(*child, &status, 0);
    EXPECT_EQ(agent::exit_status(status).signal, SIGTERM);
  }
}

}  // namespace
}  // namespace assay
