// Finds nodes whose memory, open descriptors or disk use keep growing, from the "usage" lines of a
// history. This is a report and never a verdict: a store may rightly hold more as it is given more.
// Thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/history.h"

namespace assay {

// The name of the facts under which the `stats` checker reports them.
inline constexpr std::string_view kGrowthFact = "keeps growing";

// A process that was observed for less time may still be warming up.
inline constexpr Nanos kGrowthSpanMin = seconds(120);

// One line for each process and resource: "memory of n1: from 40 to 95 MiB in 180 s".
std::vector<std::string> growing_resources(const History& history);

}  // namespace assay
