// Turns the script of an episode into the steps that an Episode executes.
#pragma once

#include "nemesis/schedule/episode.h"
#include "nemesis/schedule/episode_script.h"

namespace assay {

// What LogMoments calls the lines after a fault begins in this step, or after it ends.
std::string cause_of_lines(const EpisodeStep& begin, StepVerb verb);

// The group whose service the episode waits for.
Aim aim_of_script(const EpisodeScript& script, const Topology& topology);

// The plan has checked the script. `faults` and `shared` must outlive the steps.
void write_script(const EpisodeScript& script, const std::vector<EpisodeFault>& faults,
                  EpisodeContext& shared, Steps& s);

}  // namespace assay
