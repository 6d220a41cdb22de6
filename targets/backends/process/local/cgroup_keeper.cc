#include "targets/backends/process/local/cgroup_keeper.h"

#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <cerrno>

#include "targets/agent/process/child.h"
#include "targets/agent/process/controller_lease.h"

namespace assay {
namespace {

void await_end_of_input(int fd) {
  char ignored = 0;
  while (::read(fd, &ignored, 1) < 0 && errno == EINTR) {
  }
}

int keep_controllers() {
  ::prctl(PR_SET_PDEATHSIG, 0);
  ::prctl(PR_SET_NAME, "assay-cgroups");
  const agent::ControllerLease lease;
  ::shutdown(STDIN_FILENO, SHUT_WR);
  await_end_of_input(STDIN_FILENO);
  return 0;
}

}  // namespace

// A failure shows when the agents probe their faults.
CgroupKeeper::CgroupKeeper() {
  int ends[2];
  if (!agent::ControllerLease::is_possible() ||
      ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return;
  heartbeat_ = agent::Fd(ends[0]);
  const auto pid = agent::spawn({.in = agent::Fd(ends[1]).get(), .body = keep_controllers});
  if (!pid) return;
  pid_ = *pid;
  await_end_of_input(heartbeat_.get());
}

void CgroupKeeper::finish() {
  heartbeat_ = agent::Fd();
  while (pid_ > 0 && ::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

}  // namespace assay
