// SyncRelay: makes sync(2) and syncfs(2) reach the disk program. The kernel does not send them to a
// plain FUSE server, so a store that relies on them would seem to lose what it had synced.
// The same goes for POSIX_FADV_DONTNEED, with which a store can recover from a failed sync, and
// for a sync_file_range that waits for its writes.
//
// A seccomp filter on the agent, which all later children inherit, hands these calls to a helper
// process. The filter cannot be removed: these calls block while no helper runs.
#pragma once

#include <sys/types.h>

#include <string>

#include "checkers/base/error.h"
#include "targets/agent/fd.h"

namespace assay::agent {

class SyncRelay {
 public:
  SyncRelay() = default;
  ~SyncRelay() { stop(); }
  SyncRelay(const SyncRelay&) = delete;
  SyncRelay& operator=(const SyncRelay&) = delete;

  // An error of either says why the calls cannot be observed here. `folder` is the mount point.
  static Result<void> probe();
  Result<void> start(const std::string& folder);
  void stop();

  pid_t program() const { return pid_; }  // -1: none
  void ended() { pid_ = -1; }             // by itself, and it was waited for

 private:
  Fd listener_;
  pid_t pid_ = -1;
};

}  // namespace assay::agent
