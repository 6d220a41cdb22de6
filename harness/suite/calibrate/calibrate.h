// Calibration measures a profile: it runs the ordinary suite against the bundled store with one
// planted bug at a time. See docs/internals/calibrate.md.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/certify/certify.h"

namespace assay {

// `bugs`: names of planted bugs, or "none" for the correct store. Empty: all of these.
// Returns 5 after a false alarm and 255 after a harness failure. A missed bug is a result: 0.
Result<ExitCode> calibrate(const CertifyOptions& options, const std::vector<std::string>& bugs,
                           Console& console);

}  // namespace assay
