// What certificates say about other entries of the index: their shards, and their runs' failures.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/base/value.h"
#include "results/index/scan.h"

namespace assay {

// Fingerprint, or the coarser entry that matched it -> status.
using FailureStatuses = std::map<std::string, FailureStatus>;

// Adds nothing for a status that this release does not know.
void add_failure_status(FailureStatuses& statuses, std::string_view fingerprint,
                        std::string_view status);
// Gives the run the statuses of its own fingerprints.
void take_failure_statuses(const FailureStatuses& statuses, IndexEntry& run);

// All paths are absolute.
struct SuiteLinks {
  std::map<std::string, FailureStatuses> failed_runs;  // by run folder
  std::set<std::string> suites;                        // the folders that hold its runs
};
// Also fills in the entry's own statuses.
SuiteLinks read_suite_links(const Value& certificate, IndexEntry& entry);

// `links` has one element for each certificate. Moves merged shards into their merge.
void link_suites(const std::vector<SuiteLinks>& links, ResultIndex& index);

}  // namespace assay
