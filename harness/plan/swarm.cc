#include "harness/plan/swarm.h"

#include <algorithm>

#include "checkers/base/rng.h"
#include "nemesis/networks.h"
#include "targets/backends/sim/settings.h"

namespace assay {
namespace {

// What no machine lacks that can cut links. Others are drawn where --nemesis names them.
std::vector<FaultSpec> known_faults(const TestSpec& spec, const TargetInfo& target) {
  const FaultNetwork network = spec.backend == BackendKind::kSim ? FaultNetwork::kSimulated
                               : spec.net == NetMode::kLoopback  ? FaultNetwork::kProxies
                                                                 : FaultNetwork::kPackets;
  std::vector<FaultSpec> all;
  for (const Nemesis* nemesis : swarm_nemeses(network, target.simulated_disk))
    all.push_back({std::string(nemesis->kind()), {}});
  return all;
}

// About two, beside the one that is always there.
std::vector<FaultSpec> draw_faults(std::vector<FaultSpec> all, Rng rng) {
  if (all.empty()) return all;
  std::vector<FaultSpec> drawn;
  const size_t spared = rng.below(all.size());  // that one is always there
  for (size_t i = 0; i < all.size(); ++i)
    if (rng.chance(2, std::max<size_t>(all.size(), 4)) || i == spared)
      drawn.push_back(std::move(all[i]));
  return drawn;
}

}  // namespace

TestSpec draw_swarm(const TestSpec& spec, uint64_t seed, const TargetInfo& target) {
  const Rng rng = Rng(seed).stream("swarm");
  TestSpec drawn = spec;
  drawn.swarm = false;
  const std::vector<FaultSpec> candidates = spec.nemesis.value_or(known_faults(spec, target));
  drawn.nemesis = draw_faults(candidates, rng.stream("faults"));
  for (const FaultSpec& fault : candidates)
    if (std::ranges::count(*drawn.nemesis, fault.kind, &FaultSpec::kind) == 0)
      std::erase_if(drawn.set, [&](const auto& setting) { return setting.first.starts_with(fault.kind + "."); });
  Rng times = rng.stream("times");
  const Nanos length = std::min(milliseconds(times.between(2000, 6000)), spec.time_limit / 4);
  if (!spec.fault_duration) drawn.fault_duration = length;
  // From hardly any quiet to long quiet between them, and yet each of them comes in the time there is.
  const int64_t quarters = times.between(5, 12);
  if (!spec.nemesis_interval)
    drawn.nemesis_interval = std::min(*drawn.fault_duration * quarters / 4, spec.time_limit / 4);
  const auto draw_settings = [&](const std::string& owner, const std::vector<SettingInfo>& options) {
    for (const SettingInfo& option : options) {
      if (option.swarm.empty()) continue;
      drawn.set.emplace(owner + "." + option.name, option.swarm[rng.stream(option.name).below(option.swarm.size())]);
    }
  };
  draw_settings(target.name, target.options);
  if (spec.backend == BackendKind::kSim) draw_settings("sim", sim::options());
  return drawn;
}

}  // namespace assay
