// Verdicts, latency and recovery time by store version.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "results/index/scan.h"

namespace assay {

struct VersionTrend {
  std::string version;
  std::string first_run;  // its start time
  bool simulated = false;
  std::map<EntryState, int64_t> runs;
  std::vector<int64_t> read_us, write_us, recovery_us;  // of comparable valid runs, sorted
};

// Each store's versions, in the order of their first runs. Leaves out negative controls.
std::map<std::string, std::vector<VersionTrend>> version_trends(const ResultIndex& index);

// A table for each store, with SVG bars.
std::string trends_html(const ResultIndex& index);
// Likewise for what the nights with a state file have covered so far.
std::string coverage_html(const ResultIndex& index);

}  // namespace assay
