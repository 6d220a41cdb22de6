// The final reads of a run, as part of its audit.
#pragma once

#include <functional>
#include <vector>

#include "workloads/workload.h"

namespace assay {

// WorkloadRun::final_reads() of any operations that change nothing, asked for when they are due.
// Workers on every node send each of them until it is answered, and again while replicas differ.
// They give up after `options.audit_timeout` without a new answer.
// All readers send the first `by_all` of them, and one reader on each node sends the others.
using OperationSource = std::function<std::vector<Op>()>;
Gen final_operations(const WorkloadOptions& options, OperationSource operations,
                     size_t by_all = SIZE_MAX);

}  // namespace assay
