// What runs that ended badly have left on a host: an agent and all that watched over it were killed
// at once. Their folders lie beside that of this run, each with a note of whose it is.
#pragma once

#include <string>
#include <vector>

namespace assay::agent {

// Where they lie, below what a host keeps for Assay.
inline constexpr char kRunsFolder[] = "/assay-runs";

struct UsedFolder {
  std::string path;
  std::string host;       // since its start, and its network: a home may be shared by many hosts
  std::string run, node;  // the label of all that was made for it
};
std::vector<UsedFolder> used_folders_in(const std::string& folder);

void note_use(const std::string& folder, const std::string& run, const std::string& node);

// For the one agent that uses this host (see held_name.h). `folder`: that of this node of this run.
// Notes whose it is; then every other folder beside it that was used on this host is tidied up by
// an agent of its label, and removed. Blocks, some seconds at most.
void tidy_up_behind_others(const std::string& folder, const std::string& run,
                           const std::string& node);

}  // namespace assay::agent
