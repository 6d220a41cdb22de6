// The steps that certifying through Slurm adds before and after the rounds.
#pragma once

#include "harness/suite/executing/slurm_executor.h"
#include "harness/suite/suite.h"
#include "results/assessment/certificate.h"

namespace assay {

// probe_machines() on a compute node, whose privileges may differ from the submit host's. Also
// shows that `out` and the programs are shared. A signal ends the process with kExitInterrupted.
Result<void> probe_slurm_node(CertifyRequest& request, const std::string& out,
                              const SlurmSite& site, Console& console);

// The node's side: prints the request in `folder` as probe_machines() completes it.
Result<void> print_probed_request(const std::string& folder, const std::string& bin_dir);

// Adds those of slurm_violations() that the records lack, also to the folder's file.
Result<void> record_late_violations(const CertifyRequest& request, const std::string& folder,
                                    std::vector<CertificateCell>& records, Console& console);

}  // namespace assay
