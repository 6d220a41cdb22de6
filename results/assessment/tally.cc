#include "results/assessment/tally.h"

#include <algorithm>

namespace assay {

bool shows_failure(const RunEvidence& run, std::string_view fingerprint) {
  return std::ranges::any_of(run.findings, [&](const RunFinding& finding) {
    return fingerprint == kAnyFailure || finding.fingerprint == fingerprint;
  });
}

void FailureTally::add(const RunEvidence& run, std::string_view fingerprint) {
  ++runs;
  if (shows_failure(run, fingerprint)) {
    ++same;
    example = run.run_folder;
  } else if (!run.findings.empty()) {
    ++other;
  } else if (run.completion != Status::kValid) {
    ++undecided;
    harness_failures += run.completion == Status::kFailed;
  }
}

}  // namespace assay
