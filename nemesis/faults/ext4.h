// Power loss on a real ext4 file system, for callers that must not know faults by name.
#pragma once

#include "nemesis/nemesis.h"

namespace assay {

// Its name among the faults that a machine lacks (faults_unavailable_to).
inline constexpr const char* kPowerLossOnExt4 = "power-loss.filesystem=ext4";

bool selects_ext4(const FaultSettings& run_settings);
// Also removes the options of power loss that only the disk model has.
void select_ext4(FaultSettings& run_settings);

// What takes a fault's place on ext4: itself, a plain power loss, or nullptr if it needs the model.
const Nemesis* counterpart_on_ext4(const Nemesis& nemesis);

}  // namespace assay
