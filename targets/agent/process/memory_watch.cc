#include "targets/agent/process/memory_watch.h"

#include <algorithm>
#include <utility>

namespace assay::agent {

// A kill counts in the victim's own group, whichever limit was reached. Where memory.events.local
// exists, memory.events includes the groups below, and so the faults of other nodes.
int64_t MemoryWatch::outside_kills(const std::string& folder, Owner owner) {
  for (const char* file : {"/memory.events.local", "/memory.events"}) {
    const auto kills = number_in_file(folder + file, "oom_kill");
    if (!kills) continue;
    // In version 2, a store stays in the group of its faults. "oom" counts only that group's limit.
    const int64_t by_fault =
        owner == Owner::kFault ? number_in_file(folder + file, "oom").value_or(0) : 0;
    return std::max<int64_t>(*kills - by_fault, 0);
  }
  if (owner == Owner::kFault) return 0;  // in version 1, it exists only under the fault
  return number_in_file(folder + "/memory.oom_control", "oom_kill").value_or(0);
}

void MemoryWatch::watch(const MemoryGroups& groups) {
  const auto add = [this](const std::string& folder, Owner owner) {
    groups_.try_emplace(folder, Watched{owner, outside_kills(folder, owner)});
  };
  if (!groups.enclosing.empty()) add(groups.enclosing, Owner::kOutside);
  for (const std::string& folder : groups.of_faults) add(folder, Owner::kFault);
}

std::string MemoryWatch::group_with_new_kill() {
  for (auto& [folder, group] : groups_) {
    const int64_t kills = outside_kills(folder, group.owner);
    if (kills > std::exchange(group.kills, kills)) return folder;
  }
  return "";
}

}  // namespace assay::agent
