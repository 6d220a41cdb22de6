// Calibration measures a profile: it runs the ordinary suite against the bundled store with one
// planted bug at a time. See docs/internals/measurements.md.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/recording/suite_folder.h"

namespace assay {

struct CalibrationChoice {
  std::vector<std::string> bugs;  // names, or "none" for the correct store. Empty: all of these.
  bool likely = false;            // see likely_runs.h
  int min_found = 0;
};

// Returns 5 after a false alarm or if it found fewer bugs than `min_found`, and 255 after a harness
// failure.
Result<ExitCode> calibrate(const CertifyOptions& options, const CalibrationChoice& choice,
                           Console& console);

}  // namespace assay
