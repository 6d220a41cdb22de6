// A slow node: its processes get little of a processor, in slices. What times out here and what
// only comes late is for the store to tell.
#include "nemesis/faults/node_fault.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

// A hundredth of a processor is 10 ms of each second, in one go.
FaultSettings read_starve(SettingsReader& settings) {
  return {{"quota_us", std::to_string(settings.number("percent", 1, 100) * 10'000)}};
}

}  // namespace

const Nemesis& starve_nemesis() {
  static const NodeFaultNemesis nemesis({
      .kind = "starve",
      .traits = {.effect = FaultEffect::kCpu, .degrades = true},
      .summary = "throttles the CPU time of the store's processes",
      .needs = "control groups with cpu (root)",
      .deck = {"one", "minority", "leader", "all"},
      .options = {{"percent", "1", "CPU quota as a percentage of one core"}},
      .read = read_starve,
  });
  return nemesis;
}

}  // namespace assay
