// MemoryWatch: notices that the kernel has killed a process because the job, the container or the
// machine ran out of memory. The victim may be any process of the store, or a client, so what
// follows says nothing about the store. Kills under the fault memory-limit do not count.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "targets/agent/process/control_group.h"

namespace assay::agent {

class MemoryWatch {
 public:
  // Earlier kills in these groups do not count. Groups that are watched already stay so.
  void watch(const MemoryGroups& groups);
  // The folder of a group with such a kill since the last call; empty if there is none.
  std::string group_with_new_kill();

 private:
  enum class Owner : uint8_t { kOutside, kFault };
  struct Watched {
    Owner owner;
    int64_t kills;
  };
  static int64_t outside_kills(const std::string& folder, Owner owner);

  std::map<std::string, Watched> groups_;  // by folder
};

}  // namespace assay::agent
