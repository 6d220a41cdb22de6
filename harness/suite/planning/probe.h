// Finds out which faults the machines allow, before a suite is planned.
#pragma once

#include "harness/console.h"
#include "harness/suite/suite.h"

namespace assay {

// Fills in `unavailable_faults`. If the request names no network mode and this user cannot create
// namespaces, also picks the best mode that works. Forks, so call it before starting any thread.
Result<void> probe_machines(CertifyRequest& request, Console& console);

// Rules out the faults that need the tracer, and with them code coverage.
Result<void> turn_off_tracing(CertifyRequest& request, const std::string& why);

}  // namespace assay
