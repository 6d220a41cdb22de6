// Names a crash without what varies between its occurrences.
#pragma once

#include <string>
#include <string_view>

namespace assay {

// From the variant of a crash's anomaly: the log line without its timestamp, directories and
// numbers, or else the exit code or signal.
std::string crash_name(std::string_view variant);

}  // namespace assay
