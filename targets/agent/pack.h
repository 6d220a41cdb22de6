// Packs a node's files for the driver, so that a host needs neither tar nor gzip.
#pragma once

#include <string>
#include <vector>

#include "checkers/base/error.h"

namespace assay::agent {

inline constexpr const char* kFetchLog = "fetch.log";

struct PackOptions {
  std::string folder;
  std::vector<std::string> data_folders;  // below it; they come last, so that a limit cuts them
  bool with_data = false;
};

// Writes the regular files as a gzipped tar archive, and closes `fd`. Hidden top-level entries are
// the agent's own and are left out. The member kFetchLog names what could not be read.
Result<void> pack_folder(const PackOptions& options, int fd);

}  // namespace assay::agent
