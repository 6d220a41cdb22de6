#include "harness/suite/planning/redundant_cases.h"

#include <algorithm>

#include "checkers/claims/claims.h"

namespace assay {
namespace {

std::string signature_of(TestSpec spec) {
  const TestSpec usual;
  spec.seed = usual.seed;
  spec.time_limit = usual.time_limit;
  spec.deadline = usual.deadline;
  spec.min_faults = usual.min_faults;
  if (spec.nemesis) std::ranges::stable_sort(*spec.nemesis, {}, &FaultSpec::kind);
  if (spec.sequences) std::ranges::sort(*spec.sequences);
  return spec_to_value(spec).to_json();
}

}  // namespace

FittedCase fitted_case(const ProfileCase& entry, const Profile& profile, const TestSpec& fitted,
                       const Plan& plan, bool paired) {
  const TestSpec& asked = entry.spec;
  TestSpec effective = fitted;
  effective.sequences.emplace();
  if (plan.pacing)
    for (const FaultSequence* sequence : plan.pacing->sequences)
      effective.sequences->emplace_back(sequence->name);
  effective.stress =
      plan.spec.set != fitted.set && fitted.stress;  // a target may have no such options
  effective.vary_values &= plan.target->claims().value_bytes_max > 0;
  if (plan.target->claims().value_bytes_max == 0) effective.value_bytes = 0;
  std::erase_if(effective.roles,
                [&](OptionRole role) { return std::ranges::count(plan.unmapped_roles, role) > 0; });
  effective.all_partitions = plan.pacing && !plan.pacing->partitions.empty();
  const auto is_kept = [&](const auto& setting) { return fitted.set.contains(setting.first); };
  const bool lost_faults = asked.nemesis && !asked.nemesis->empty() && plan.faults.empty();
  // Groups have fixed sizes.
  const bool has_groups = !plan.layout.groups.empty();
  const bool is_only_about_size = profile.cover && !asked.sequences &&
                                  asked.stress == profile.defaults.stress &&
                                  asked.rate == profile.defaults.rate;
  const bool lost_nodes = (fitted.nodes == 1 || (has_groups && is_only_about_size)) &&
                          asked.nodes > 1 && asked.nodes != profile.defaults.nodes;
  const auto is_special = [](const std::string& name) {
    const FaultSequence* sequence = find_sequence(name);
    return sequence != nullptr && sequence->on_request;
  };
  const bool lost_scenarios = effective.sequences->empty() && asked.sequences &&
                              !asked.sequences->empty() &&
                              std::ranges::all_of(*asked.sequences, is_special);
  FittedCase one{.name = entry.name,
                 .workload = fitted.workload,
                 .asked = signature_of(asked),
                 .fitted = signature_of(effective),
                 .emptied = (lost_faults || lost_nodes || lost_scenarios) &&
                            fitted.script.is_null() && std::ranges::none_of(asked.set, is_kept) &&
                            effective.roles.empty() && effective.value_bytes == 0,
                 .lost_scenarios = lost_scenarios,
                 .paired = paired,
                 .has_groups = has_groups,
                 .all_partitions = effective.all_partitions};
  for (const PlannedFault& fault : plan.faults) one.faults.emplace(fault.nemesis->kind());
  return one;
}

std::vector<std::string> redundancies(const std::vector<FittedCase>& cases) {
  std::vector<std::string> reasons(cases.size());
  std::vector<const FittedCase*> kept;
  // Emptied cases go last, so that one stays only if it adds a workload or a fault.
  for (const bool emptied : {false, true}) {
    for (size_t i = 0; i < cases.size(); ++i) {
      const FittedCase& one = cases[i];
      if (one.emptied != emptied) continue;
      std::set<std::string> new_faults = one.faults;
      bool new_partitions = one.all_partitions, new_workload = true;
      for (const FittedCase* other : kept) {
        // Its name would state a size that it does not have, so any workload may cover its faults.
        const bool is_misnamed = emptied && one.has_groups;
        if ((other->workload != one.workload && !is_misnamed) || (one.paired && !other->paired))
          continue;
        new_workload &= other->workload != one.workload;
        for (const std::string& fault : other->faults) new_faults.erase(fault);
        new_partitions &= !other->all_partitions;
        if (emptied && !new_workload && !new_partitions && new_faults.empty()) {
          reasons[i] = one.faults.empty()   ? "none of its faults is possible"
                       : one.lost_scenarios ? "none of its scenarios is possible"
                       : one.has_groups     ? "groups have fixed sizes"
                                            : "it adds nothing on one node";
        } else if (other->fitted == one.fitted && other->asked != one.asked) {
          reasons[i] = "it would equal " + other->name;
        }
        if (!reasons[i].empty()) break;
      }
      if (reasons[i].empty()) kept.push_back(&one);
    }
  }
  return reasons;
}

}  // namespace assay
