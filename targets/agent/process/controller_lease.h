// Enables the controllers cpu and memory for the children of the root group of cgroup v2, for as
// long as any process holds a lease.
//
// A container's root group holds processes, and such a group cannot pass controllers on. They are
// moved into a child group meanwhile. What was changed is recorded in the hierarchy itself, so
// that the last holder undoes it, or a later one if that holder is killed.
#pragma once

#include <string>

#include "targets/agent/fd.h"

namespace assay::agent {

class ControllerLease {
 public:
  ControllerLease();
  ~ControllerLease();
  ControllerLease(const ControllerLease&) = delete;
  ControllerLease& operator=(const ControllerLease&) = delete;

  const std::string& problem() const { return problem_; }  // empty: they are enabled

  static bool is_possible();  // such a hierarchy is mounted and writable
  static void restore_if_unused();

 private:
  Fd shared_lock_;
  std::string problem_;
};

}  // namespace assay::agent
