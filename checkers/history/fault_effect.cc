#include "checkers/history/fault_effect.h"

#include <algorithm>
#include <array>

namespace assay {
namespace {

constexpr auto kFaultEffectNames = std::to_array<std::string_view>(
    {"other",       "partition",        "pause",      "crash",      "power-loss", "delay",
     "packet-loss", "connection-reset", "messages",   "cpu",        "memory",     "clock",
     "disk-error",  "disk-full",        "disk-delay", "corruption", "membership", "upgrade",
     "restart",     "thread-stall"});
static_assert(kFaultEffectNames.size() == static_cast<size_t>(FaultEffect::kThreadStall) + 1);

}  // namespace

std::string_view to_string(FaultEffect effect) {
  return kFaultEffectNames[static_cast<size_t>(effect)];
}

std::optional<FaultEffect> parse_fault_effect(std::string_view name) {
  const auto* found = std::find(kFaultEffectNames.begin(), kFaultEffectNames.end(), name);
  if (found == kFaultEffectNames.end()) return std::nullopt;
  return static_cast<FaultEffect>(found - kFaultEffectNames.begin());
}

}  // namespace assay
