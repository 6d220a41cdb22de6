// Calibration measures a profile: it runs the ordinary suite against the bundled store with one
// planted bug at a time. See docs/internals/calibrate.md.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/recording/suite_folder.h"

namespace assay {

// `bugs`: names of planted bugs, or "none" for the correct store. Empty: all of these.
// Returns 5 after a false alarm or if it found fewer bugs than `min_found`, and 255 after a harness
// failure.
Result<ExitCode> calibrate(const CertifyOptions& options, const std::vector<std::string>& bugs,
                           int min_found, Console& console);

}  // namespace assay
