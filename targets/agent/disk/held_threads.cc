#include "targets/agent/disk/held_threads.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <cerrno>

namespace assay::agent {
namespace {

// False: it has neither stopped nor ended yet.
bool release_thread(pid_t thread) {
  int status = 0;
  const pid_t changed = ::waitpid(thread, &status, WNOHANG | __WALL);
  if (changed == 0) return false;
  if (changed < 0 || !WIFSTOPPED(status)) return true;
  // If it has stopped for a signal, that must still be delivered.
  const long signal = status >> 16 == PTRACE_EVENT_STOP ? 0 : WSTOPSIG(status);
  return ::ptrace(PTRACE_DETACH, thread, nullptr, signal) == 0;
}

}  // namespace

void HeldThreads::hold(pid_t thread, Nanos until) {
  if (until_.contains(thread)) return;  // one msync can sync several files
  if (::ptrace(PTRACE_SEIZE, thread, nullptr, nullptr) != 0) {
    if (errno != ESRCH) ++refused_;
    return;
  }
  ::ptrace(PTRACE_INTERRUPT, thread, nullptr, nullptr);
  until_[thread] = until;
}

void HeldThreads::release_due(Nanos now) {
  std::erase_if(
      until_, [now](const auto& held) { return held.second <= now && release_thread(held.first); });
}

}  // namespace assay::agent
