// HeldThreads: makes a sync return late, while the store's other threads go on writing.
//
// The kernel locks a file during a FUSE sync, so a late reply would stall its writers too. Instead
// the caller is stopped with ptrace on its way out of the kernel. The store cannot tell that from
// being preempted. One thread.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>

#include "checkers/history/time.h"

namespace assay::agent {

class HeldThreads {
 public:
  // The thread must be waiting for this file system's reply, or another call would be interrupted.
  void hold(pid_t thread, Nanos until);
  // Call it regularly unless empty(): a held thread that was killed cannot end before.
  void release_due(Nanos now);

  bool empty() const { return until_.empty(); }
  uint64_t refused() const { return refused_; }  // times that ptrace was not allowed

 private:
  std::map<pid_t, Nanos> until_;
  uint64_t refused_ = 0;
};

}  // namespace assay::agent
