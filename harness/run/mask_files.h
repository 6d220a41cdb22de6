// Masks credentials in the nodes' logs, configuration and scratch files.
#pragma once

#include "harness/plan/plan.h"
#include "results/stored/store.h"

namespace assay {

// Once the nodes have stopped. Any other file may be data, which is evidence, and is not even read.
void mask_node_files(const ClusterPlan& plan, const RunFolder& folder);

}  // namespace assay
