#include "targets/agent/process/proc_fs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <thread>

#include "targets/agent/process/send_signal.h"
#include "targets/testing/test_support.h"

namespace assay::agent {
namespace {

// A killed server is in this state until its last thread has exited.
TEST(ProcFs, AProcessLivesUntilItsLastThreadHasExited) {
  const pid_t child = fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    setpgid(0, 0);
    std::thread([] { pause(); }).detach();
    syscall(SYS_exit, 0);
  }
  EXPECT_TRUE(eventually([&] {
    return std::ranges::any_of(threads_of({child}), [&](const ThreadState& thread) {
      return thread.tid == child && thread.state == 'Z';
    });
  }));
  EXPECT_TRUE(is_alive(child));
  EXPECT_THAT(family_of_group(child), testing::ElementsAre(child));

  send_signal(child, SIGKILL);
  EXPECT_TRUE(eventually([&] { return !is_alive(child); }));
  EXPECT_EQ(waitpid(child, nullptr, 0), child);
}

TEST(ProcFs, AFamilyHasTheDescendantsOfNamedProcessesButNoZombie) {
  const pid_t child = fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    setpgid(0, 0);
    if (fork() == 0) _exit(0);
    fork();
    pause();
  }
  EXPECT_TRUE(eventually([&] {
    return children_of(child).size() == 2 && family_of_group(kNoGroup, {child}).size() == 2;
  }));
  const std::vector<pid_t> family = family_of_group(child, {child});
  EXPECT_THAT(family, testing::UnorderedElementsAreArray(family_of_group(child)));
  for (const pid_t process : family) send_signal(process, SIGKILL);
  EXPECT_EQ(waitpid(child, nullptr, 0), child);
}

}  // namespace
}  // namespace assay::agent
