// The names of enumerated spaces that faults explore and verdicts count.
#pragma once

namespace assay {

inline constexpr const char* kCrashPointSpace = "crash points";
inline constexpr const char* kPairSpace = "fault pairs";
inline constexpr const char* kMomentSpace = "log moments";

}  // namespace assay
