// Chooses faults and their settings for callers that must not know faults by name.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "nemesis/nemesis.h"

namespace assay {

// The fault that a name means for a target: a custom one before a built-in one; nullptr if there is
// none.
const Nemesis* find_nemesis(std::string_view kind,
                            const std::vector<std::shared_ptr<Nemesis>>& custom);

// The plainest built-in fault with an effect: kill for kCrash. The effect must not be kOther.
const Nemesis& standard_nemesis(FaultEffect effect);

// The faults of a run without --nemesis.
std::vector<const Nemesis*> default_nemeses();

// The faults that scripts can inject on a cluster with these powers, in the order of their heal.
std::vector<const Nemesis*> script_nemeses(const Powers& powers);
// The faults that the steps of a script start, each once.
std::vector<const Nemesis*> nemeses_in_script(const Value& script,
                                              const std::vector<std::shared_ptr<Nemesis>>& custom);
// The fault that a step starts or stops; nullptr if there is none.
const Nemesis* nemesis_of_step(const Value& step,
                               const std::vector<std::shared_ptr<Nemesis>>& custom);

// A fault's options among a run's settings, without the "KIND." prefix.
FaultSettings options_in(const FaultSettings& run_settings, const Nemesis& nemesis);
// Replaces them.
void set_options(FaultSettings& run_settings, const Nemesis& nemesis, const FaultSettings& options);

// The fault that only crashes a store where this one also cuts its power; nullptr if there is none.
const Nemesis* stand_in_for(const Nemesis& nemesis);

// The harsher of the faults that explore crash points. The other one is its stand-in.
const Nemesis& crash_points_nemesis();

}  // namespace assay
