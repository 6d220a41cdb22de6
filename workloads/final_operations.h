// The final reads of a run, as part of its audit.
#pragma once

#include <functional>
#include <vector>

#include "workloads/workload.h"

namespace assay {

// WorkloadRun::final_reads() of any operations that change nothing, asked for when they are due.
// Workers on every node send each of them until it is answered, and again while replicas differ.
// They give up after `options.audit_timeout` without a new answer.
Gen final_operations(const WorkloadOptions& options, std::function<std::vector<Op>()> operations);

}  // namespace assay
