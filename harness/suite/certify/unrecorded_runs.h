// The folder is the truth, and cells.jsonl only its index: a violation in `runs/` stands although a
// kill, a full disk or a late Slurm task has kept it from being recorded.
#pragma once

#include "harness/console.h"
#include "harness/suite/certify/recheck.h"

namespace assay {

// A sentence if the folder has runs that its certificate should show and does not; else empty.
// A resumed suite that fails or is killed leaves the earlier certificate in place.
std::string unrecorded_runs_of(const Certificate& certificate, const std::string& folder,
                               const ModelCommands& models = {});

// Adds the violations that cells.jsonl lacks, and returns their records. Runs the target's workload
// programs.
Result<std::vector<CertificateCell>> record_unrecorded(const CertifyRequest& request,
                                                       const std::string& folder, Console& console);

}  // namespace assay
