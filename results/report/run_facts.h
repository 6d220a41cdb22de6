// The rows that describe a run at the top of every form of its report.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "results/files/run_info.h"
#include "results/report/digest.h"

namespace assay::report {

inline constexpr std::string_view kSoakRow = "soak", kClusterRow = "cluster", kFillRow = "fill";

// scope_of(), with the settings that differ from their defaults and the most frequent errors.
std::vector<std::pair<std::string, std::string>> run_facts(const History& history,
                                                           const Digest& digest,
                                                           const RunInfo& info);

}  // namespace assay::report
