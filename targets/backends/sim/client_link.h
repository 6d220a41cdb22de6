// A client's simulated HTTP connection to a machine. No fault touches it, as on real clusters.
#pragma once

#include <memory>

#include "targets/backends/sim/machine.h"
#include "targets/stores/kv/http/http_transport.h"

namespace assay::sim {

// `rng` draws the latencies. It and the machine must be alive whenever the loop runs.
std::unique_ptr<HttpTransport> connect_client(Machine& machine, Rng& rng);

}  // namespace assay::sim
