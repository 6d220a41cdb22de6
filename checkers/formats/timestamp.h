// Timestamps as other tools write them. Private to the readers of histories.
#pragma once

#include <optional>
#include <string_view>

#include "checkers/base/time.h"

namespace assay {

// Nanoseconds since 1970 of "2024-02-03T09:00:00.25Z". The separator may be a space, the fraction
// may follow a comma, and the zone may be an offset or absent (UTC).
std::optional<Nanos> parse_timestamp(std::string_view text);

}  // namespace assay
