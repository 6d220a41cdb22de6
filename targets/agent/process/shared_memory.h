// Shared memory outlives a process that is killed. A node's must not outlive the run.
#pragma once

#include <sys/types.h>

#include <map>
#include <set>
#include <string>

namespace assay::agent {

// Gives the caller's mount namespace a /dev/shm whose new files go away with it. The entries that
// exist stay visible, because a run's output or programs may be among them. Does nothing where
// /dev/shm is not a mount point, or is crowded.
void mount_own_shared_memory();

class SharedMemory {
 public:
  enum class Clients : uint8_t { kOnThisMachine, kElsewhere };

  // Moves the agent into its own IPC namespace where it may. It also gets its own /dev/shm, unless
  // clients on this machine may use that to reach the store.
  void isolate(Clients clients);

  // Where that was not possible: remembers the new objects that the agent's descendants have
  // mapped. Call it regularly, and before they are killed.
  void observe();
  // Removes those, once the descendants have exited.
  void remove_observed() const;

 private:
  struct Objects {
    std::map<ino_t, std::string> files;
    std::set<int> segments;  // System V
  };
  Objects existing() const;

  bool own_files_ = false, own_segments_ = false;
  Objects initial_, observed_;
};

}  // namespace assay::agent
