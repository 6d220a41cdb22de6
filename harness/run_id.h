// The label of all that a run creates on a machine: processes, control groups, rules and mounts.
#pragma once

#include <filesystem>
#include <string>

#include "harness/plan/describe.h"
#include "results/stored/store.h"

namespace assay {

// The folder's name is unique only within its output directory, so a hash of the path follows it.
inline std::string run_id_of(const RunFolder& folder) {
  const std::filesystem::path path = std::filesystem::weakly_canonical(folder.path());
  const std::string hash = hash_text(path.string());
  return path.filename().string() + "-" + hash.substr(hash.size() - 8);
}

}  // namespace assay
