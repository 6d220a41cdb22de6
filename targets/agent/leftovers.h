// What runs that ended badly have left on a host: an agent and all that watched over it were killed
// at once. Their folders lie beside that of this run, each with a note of whose it is.
#pragma once

#include <string>
#include <vector>

#include "targets/agent/host_slot.h"

namespace assay::agent {

// Where they lie, below what a host keeps for Assay.
inline constexpr char kRunsFolder[] = "/assay-runs";

struct UsedFolder {
  std::string path;
  std::string host;       // since its start, and its network: a home may be shared by many hosts
  std::string run, node;  // the label of all that was made for it
  HostSlot slot;
};
std::vector<UsedFolder> used_folders_in(const std::string& folder);

void note_use(const std::string& folder, const std::string& run, const std::string& node, HostSlot slot);

// For the one agent that holds this slot. `folder`: that of this node of this run.
// Notes whose it is; then every other folder beside it that was used in this slot is tidied up by
// an agent of its label, and removed. Blocks, some seconds at most.
void tidy_up_behind_others(const std::string& folder, const std::string& run,
                           const std::string& node, HostSlot slot);

}  // namespace assay::agent
