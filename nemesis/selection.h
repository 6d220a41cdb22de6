// Chooses faults and their settings for callers that must not know faults by name.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "nemesis/nemesis.h"

namespace assay {

// The fault that a name means for a target with these custom faults; nullptr if there is none.
const Nemesis* find_nemesis(std::string_view kind,
                            const std::vector<std::unique_ptr<Nemesis>>& custom);

// The plainest built-in fault with an effect: kill for kCrash. The effect must not be kOther.
const Nemesis& standard_nemesis(FaultEffect effect);

// The faults of a run without --nemesis.
std::vector<const Nemesis*> default_nemeses();

// A fault's options among a run's settings, without the "KIND." prefix.
FaultSettings options_in(const FaultSettings& run_settings, const Nemesis& nemesis);
// Replaces them.
void set_options(FaultSettings& run_settings, const Nemesis& nemesis, const FaultSettings& options);

}  // namespace assay
