// The names of enumerated spaces that faults explore and verdicts count.
#pragma once

namespace assay {

inline constexpr const char* kCrashPointSpace = "crash points";

}  // namespace assay
