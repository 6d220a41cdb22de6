#include "nemesis/faults/ext4.h"

#include "checkers/claims/claims.h"
#include "nemesis/registry.h"
#include "nemesis/selection.h"

namespace assay {

bool selects_ext4(const FaultSettings& run_settings) {
  return options_in(run_settings, power_loss_nemesis())["filesystem"] == "ext4";
}

void select_ext4(FaultSettings& run_settings) {
  set_options(run_settings, power_loss_nemesis(), {{"filesystem", "ext4"}});
}

const Nemesis* counterpart_on_ext4(const Nemesis& nemesis) {
  if (nemesis.traits().effect == FaultEffect::kPowerLoss) return &power_loss_nemesis();
  for (const NodeFault& prepared : nemesis.prepared({}, {}))
    if (prepared.settings.contains("filesystem")) return nullptr;
  return &nemesis;
}

}  // namespace assay
