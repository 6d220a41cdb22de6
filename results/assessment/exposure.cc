#include "results/assessment/exposure.h"

#include <algorithm>

#include "results/assessment/triage.h"

namespace assay {

bool Exposure::is_within(const Trigger& wider) const {
  if (!trigger.is_fault()) return trigger.item == wider.item;
  const bool has_files =
      !trigger.files.empty() && trigger.outcome <= wider.outcome &&
      (trigger.files == kAllFiles || matches_pattern(wider.files, trigger.files));
  return names_fault(wider, trigger.item.name, effect) && (trigger.on_leader || !wider.on_leader) &&
         (has_files || wider.files.empty());
}

std::vector<Exposure> exposures_before(const RunEvidence& run, Nanos time) {
  std::vector<Exposure> all;
  const auto is_before = [&](Nanos first) { return first != kNever && first <= time; };
  for (const FaultTally& fault : run.faults) {
    const ItemId action{ItemKind::kAction, fault.kind};
    const ItemId id = item::fault(fault.kind, fault.effect, run.exercised.contains(action));
    // Of a soak's earlier segments, only the kinds are known.
    const bool is_vague = fault.took_effect > 0 && fault.first < Nanos{};
    if (is_vague)
      all.push_back({{id, true, std::string(kAllFiles), FileHarm::kZeros}, fault.effect});
    if (fault.first < Nanos{} || !is_before(fault.first)) continue;
    all.push_back({{id, is_before(fault.first_on_leader)}, fault.effect});
    for (const HarmedFiles& files : fault.files)
      if (is_before(files.first))
        all.push_back({{id, false, files.pattern, files.harm}, fault.effect});
  }
  for (const ItemSet* items : {&run.exercised, &run.purpose.optional})
    for (const ItemId& id : *items)
      if (id.kind == ItemKind::kOperation || id.kind == ItemKind::kRole) all.push_back({{id}});
  return all;
}

bool meets_any(const std::vector<Exposure>& exposures, const Triggers& triggers) {
  return std::ranges::any_of(triggers, [&](const Trigger& trigger) {
    return std::ranges::any_of(exposures,
                               [&](const Exposure& one) { return one.is_within(trigger); });
  });
}

}  // namespace assay
