// The only caller of kill(2). There, 0 means the caller's own process group and -1 every process,
// and those are also what an unset pid and a failed fork() hold.
#pragma once

#include <sys/types.h>

#include <cerrno>
#include <csignal>

namespace assay {

enum class SignalScope { kProcess, kGroup };

// False, with errno set, if no signal was sent. An id that names no single process or group counts
// as one that has ended (ESRCH), so cleanup code needs no check of its own. Async-signal-safe.
inline bool send_signal(pid_t id, int number, SignalScope scope = SignalScope::kProcess) {
  const bool is_group = scope == SignalScope::kGroup;
  if (id <= 0 || (is_group && id == 1)) {
    errno = ESRCH;
    return false;
  }
  return ::kill(is_group ? -id : id, number) == 0;
}

}  // namespace assay
