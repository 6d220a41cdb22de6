#include "harness/plan/spec_edits.h"

#include <algorithm>

#include "harness/plan/capabilities.h"
#include "harness/plan/episodes.h"
#include "nemesis/faults/ext4.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

void keep_steps_of(TestSpec& spec, const std::vector<FaultSpec>& faults) {
  auto episodes = read_episodes(spec.script);
  if (!episodes) return;
  for (EpisodeScript& script : *episodes)
    std::erase_if(script, [&](const EpisodeStep& step) {
      return !step.fault.empty() && std::ranges::count(faults, step.fault, &FaultSpec::kind) == 0;
    });
  std::erase_if(*episodes, [](const EpisodeScript& script) {
    return std::ranges::count(script, StepVerb::kBegin, &EpisodeStep::verb) == 0;
  });
  spec.script = episodes->empty() ? Value() : episodes_to_value(*episodes);
}

}  // namespace

void keep_only_faults(TestSpec& spec, const std::vector<FaultSpec>& faults) {
  spec.nemesis = faults;
  keep_possible_episodes(spec);
  if (has_scripted_episodes(spec)) keep_steps_of(spec, faults);
  std::erase_if(spec.set, [&](const auto& setting) {
    const std::string kind = setting.first.substr(0, setting.first.find('.'));
    return find_nemesis(kind) != nullptr && std::ranges::count(faults, kind, &FaultSpec::kind) == 0;
  });
  if (!faults.empty()) return;
  spec.sequences.reset();
  spec.episodes.clear();
  spec.covered.clear();
  spec.all_partitions = spec.swarm = false;
  spec.idle_rate = 0;
  spec.min_faults = spec.max_faults = 0;
}

TestSpec without_faults(TestSpec spec, Nanos length) {
  keep_only_faults(spec, {});
  spec.time_limit = length;
  return spec;
}

Result<TestSpec> spec_on_ext4(TestSpec spec) {
  const auto plan = make_plan(spec);
  if (!plan) return plan.error();
  std::vector<FaultSpec>& faults = spec.nemesis.emplace();
  for (const PlannedFault& fault : plan->faults) {
    const Nemesis* counterpart = counterpart_on_ext4(*fault.nemesis);
    if (counterpart != fault.nemesis) set_options(spec.set, *fault.nemesis, {});
    if (counterpart == nullptr) continue;
    const FaultSpec kept{std::string(counterpart->kind()), fault.shapes};
    const auto is_same = [&](const FaultSpec& other) {
      return other.kind == kept.kind && other.shapes == kept.shapes;
    };
    if (std::ranges::none_of(faults, is_same)) faults.push_back(kept);
  }
  keep_possible_episodes(spec);
  if (has_scripted_episodes(spec) && faults_of_scripted(spec).size() > faults.size())
    spec.script = {};
  select_ext4(spec.set);
  return spec;
}

Result<TestSpec> untraced_spec(TestSpec spec) {
  const auto plan = make_plan(spec);
  if (!plan) return plan.error();
  std::vector<FaultSpec> others;
  for (const PlannedFault& fault : plan->faults)
    if (!needs_tracer(*fault.nemesis, *plan))
      others.push_back({std::string(fault.nemesis->kind()), fault.shapes});
  if (others.size() < plan->faults.size()) keep_only_faults(spec, others);
  spec.code_coverage = false;
  return spec;
}

}  // namespace assay
