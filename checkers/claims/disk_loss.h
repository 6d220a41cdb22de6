// What a power loss did to one node's disk. The start or stop of such a fault completes with
//
//   "disks": [{"node", "modelled", "posix_only", "outside"}, ...]
//
// Simulations and the histories of earlier releases lack this.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace assay {

struct DiskLoss {
  std::string node;
  bool modelled = false;  // false: on a real file system
  // Names and truncations that strict POSIX rules undid, and that a journal would have kept.
  int64_t posix_only = 0;
  std::vector<std::string> outside;  // files that the store wrote where no power is lost
  std::string changes;               // what it did to which files
};

}  // namespace assay
