// What a history says about generated and scripted episodes (docs/reference/faults.md).
#pragma once

namespace assay {

// An observer line.
inline constexpr const char* kEpisodeBegin = "episode-begin";
// An observer line of --fit-rate. The coverage checker has a fact of this name.
inline constexpr const char* kRateLimitLine = "rate-limit";
// The name of an episode that was not generated.
inline constexpr const char* kScriptedEpisode = "script";

// Members of the header of a run with such episodes. A script has no pairs.
inline constexpr const char* kEpisodePairs = "pairs";
inline constexpr const char* kPartnerFaults = "partners";  // those without a goal

}  // namespace assay
