// The executor that runs each attempt as a Slurm task (docs/nightly.md).
#pragma once

#include "harness/suite/executing/executor.h"
#include "harness/suite/executing/slurm_queue.h"

namespace assay {

// `folder` must be absolute and shared with the nodes. A task that Slurm loses is resubmitted twice
// and then is a harness failure. Handles SIGINT and SIGTERM while it lives.
Result<std::unique_ptr<Executor>> make_slurm_executor(const std::string& folder,
                                                      const SlurmSite& site, Console& console);

// The violations that any task of the folder has proved, by test case. Unlike wait(), this covers
// tasks that finished after they were given up, or after their driver was killed.
std::multimap<std::string, RunAttempt> slurm_violations(const std::string& folder);

}  // namespace assay
