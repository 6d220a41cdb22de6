// Groups findings into the failures that a maintainer would file. This changes no verdict and no
// fingerprint, and a failure lists every symptom that it stands for.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "results/assessment/cause.h"
#include "results/assessment/evidence.h"
#include "results/assessment/failure_summary.h"
#include "results/assessment/symptom.h"
#include "results/files/known_failures.h"

namespace assay {

struct Failure {
  std::vector<Symptom> symptoms;          // the first one names it
  RunFinding example;                     // of that symptom, in the first of `runs`
  std::vector<FailedRun> runs;            // one for each cluster
  std::vector<std::string> fingerprints;  // the example's first
  GuaranteeSet violates;
  bool needs_no_fault = false;  // the example came before the first fault of its run
  Cause cause;
};

// Without negative controls and known failures. Wrong answers come first.
std::vector<Failure> group_failures(std::span<const RunEvidence> runs, const KnownFailures& known);

}  // namespace assay
