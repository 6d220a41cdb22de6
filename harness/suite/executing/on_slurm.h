// Probes a compute node before a suite runs through Slurm.
#pragma once

#include "harness/suite/executing/slurm_executor.h"
#include "harness/suite/suite.h"

namespace assay {

// probe_machines() on a compute node, whose privileges may differ from the submit host's. Also
// shows that `out` and the programs are shared. A signal ends the process with kExitInterrupted.
Result<void> probe_slurm_node(CertifyRequest& request, const std::string& out,
                              const SlurmSite& site, Console& console);

// The node's side: prints the request in `folder` as probe_machines() completes it.
Result<void> print_probed_request(const std::string& folder, const std::string& bin_dir);

}  // namespace assay
