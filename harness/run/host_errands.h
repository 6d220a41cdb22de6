// What is done on SSH hosts between runs, without an agent. These calls block.
#pragma once

#include <atomic>
#include <set>

#include "harness/console.h"
#include "harness/plan/plan.h"
#include "results/stored/store.h"

namespace assay {

// Fetches the folders of these nodes, compressed, and removes them from their hosts. What fails
// is a warning; the next run removes what stays behind.
void collect_from_hosts(const ClusterPlan& plan, const RunFolder& folder,
                        const std::set<int>& nodes, bool with_data, Console& console);

// Until every host of the spec answers and has no agent left. The error is the last obstacle.
Result<void> wait_for_hosts(const TestSpec& spec, Nanos patience,
                            const std::atomic<bool>& interrupted);

}  // namespace assay
