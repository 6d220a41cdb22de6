// Reads finished runs for a comparison. The folders in the results are absolute.
#pragma once

#include "results/measure/comparison.h"

namespace assay {

// Adds what `run.folder` holds. A run whose history was removed or cut short stays unmeasured.
Result<void> read_finished_run(ComparedRun& run);

// A certificate's folder, a run folder, or a folder of run folders. Only a certificate sets the
// target's verdict.
Result<ComparedTarget> read_finished_target(const std::string& folder);

}  // namespace assay
