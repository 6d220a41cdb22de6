// For shrinking, which aims thread stalls at ever fewer functions.
#pragma once

namespace assay {

// Patterns of function names, joined by |.
inline constexpr const char* kStallAimSetting = "thread-stall.at";

}  // namespace assay
