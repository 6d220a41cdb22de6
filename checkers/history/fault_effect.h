// What a fault does to a store, whatever the fault is called.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace assay {

enum class FaultEffect : uint8_t {
  kOther,  // of a custom fault that declares none
  kPartition,
  kPause,
  kCrash,
  kPowerLoss,
  kDelay,
  kPacketLoss,
  kConnectionReset,
  kMessages,
  kCpu,
  kMemory,
  kClock,
  kDiskError,
  kDiskFull,
  kDiskDelay,
  kCorruption,
  kMembership,
  kUpgrade,
  kRestart,  // an orderly one
  kThreadStall,
};

// The names in files: "partition", "crash", "power-loss", ...
std::string_view to_string(FaultEffect effect);
std::optional<FaultEffect> parse_fault_effect(std::string_view name);

}  // namespace assay
