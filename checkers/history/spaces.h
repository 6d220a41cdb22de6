// The names of enumerated spaces that faults explore and verdicts count.
#pragma once

namespace assay {

inline constexpr const char* kCrashPointSpace = "crash points";
inline constexpr const char* kFailedCallSpace = "failed calls";
inline constexpr const char* kPairSpace = "fault pairs";
inline constexpr const char* kMomentSpace = "log moments";
// Only its covered items are listed.
inline constexpr const char* kStallSpace = "functions with stalls";

}  // namespace assay
