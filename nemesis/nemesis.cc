#include "nemesis/nemesis.h"

namespace assay {

std::string Nemesis::beyond(const Claims& claims, const FaultSettings& /*settings*/) const {
  const FaultTraits needed = traits();
  if (needed.durability == DurabilityNeeded::kSync && claims.durable != "sync")
    return needed.effect == FaultEffect::kPowerLoss
               ? "the target does not claim to survive power loss"
               : "the target does not claim to sync its writes";
  if (needed.durability == DurabilityNeeded::kProcess && claims.durable == "none")
    return "the target does not claim to keep its data across a crash";
  return "";
}

}  // namespace assay
