// Holds a ControllerLease for a sandbox. The agents inside cannot see a container's other
// processes, and so cannot move them. The keeper stays outside, and survives a kill of the run.
#pragma once

#include <sys/types.h>

#include "targets/agent/fd.h"

namespace assay {

class CgroupKeeper {
 public:
  // Returns once the lease is held. Starts nothing where a lease would change nothing.
  CgroupKeeper();

  // The keeper ends when every forked copy of this object is destroyed or finished.
  // In the process that made it: waits for that.
  void finish();

 private:
  pid_t pid_ = -1;
  agent::Fd heartbeat_;
};

}  // namespace assay
