#include "harness/suite/planning/steering.h"

#include <algorithm>

#include "checkers/history/spaces.h"
#include "nemesis/nemesis.h"

namespace assay {

void Steering::learn(const CertificateCell& record) {
  for (const auto& [situation, count] : total_coverage({record})) situations_[situation] += count;
  for (const auto& [space, items] : total_spaces({record}))
    for (const auto& [item, count] : items) spaces_[space][item] += count;
}

void Steering::aim(TestSpec& spec, int round, const CertificateCell* first) const {
  // Every other round stays broad: named sequences leave out the single faults.
  if (round % 2 == 1 && !spec.sequences && spec.script.is_null() && first != nullptr &&
      !first->control_for && !first->coverage.empty())
    spec.sequences = least_reached(*first);
  std::set<std::string> explored;
  if (!spec.episodes.empty()) explored = {kPairSpace, kMomentSpace};
  for (const FaultSpec& fault : spec.nemesis.value_or(std::vector<FaultSpec>()))
    if (const Nemesis* nemesis = find_nemesis(fault.kind)) explored.emplace(nemesis->space());
  for (const std::string& name : explored) {
    const auto space = spaces_.find(name);
    if (space == spaces_.end()) continue;
    for (const auto& [item, count] : space->second)
      if (count > 0) spec.covered.push_back(item);
  }
}

// The less often reached half of the situations that applied to the case in the first round.
// Aiming at unreached ones alone would waste every round on those that a store cannot reach.
std::vector<std::string> Steering::least_reached(const CertificateCell& first) const {
  std::vector<std::string> situations;
  situations.reserve(first.coverage.size());
  for (const auto& [name, count] : first.coverage) situations.push_back(name);
  std::stable_sort(situations.begin(), situations.end(), [&](const auto& a, const auto& b) {
    return situations_.at(a) < situations_.at(b);
  });
  size_t kept = (situations.size() + 1) / 2;
  while (kept < situations.size() && situations_.at(situations[kept]) == 0) ++kept;
  situations.resize(kept);
  return situations;
}

}  // namespace assay
