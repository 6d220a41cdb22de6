// The executor that runs each attempt as a Slurm task (docs/nightly.md).
#pragma once

#include <set>

#include "harness/suite/executing/executor.h"
#include "harness/suite/executing/slurm_queue.h"

namespace assay {

// `folder` must be absolute and shared with the nodes. A task that Slurm loses is resubmitted twice
// and then is a harness failure. Handles SIGINT and SIGTERM while it lives.
Result<std::unique_ptr<Executor>> make_slurm_executor(const std::string& folder,
                                                      const SlurmSite& site, Console& console);

// The names of the run folders whose tasks Slurm has signalled.
std::set<std::string> preempted_runs(const std::string& folder);
// The signal also reaches the store's servers, so their exits then prove nothing.
bool stands_despite_preemption(const Verdict& verdict);

}  // namespace assay
