// Control runs: a failing test case again with one thing changed, to show what its failure needs.
// They can add a failure, but are evidence for no guarantee.
#pragma once

#include <optional>
#include <vector>

#include "harness/suite/suite.h"

namespace assay {

// Nothing if the target cannot run `spec`. The first keeps the spec's seed.
std::optional<SuiteCell> control_run(const SuiteCell& original, TestSpec spec, Control control,
                                     int number);

TestSpec without_other_workloads(TestSpec spec);  // of a pack

struct FailedCase {
  SuiteCell cell;  // with the spec that ran
  RunEvidence run;
};

// For the first test case with each new failure that may need the disk model. The same cases in
// the same order give the same runs, so a suite can be resumed.
std::vector<SuiteCell> plan_ext4_runs(const CertifyRequest& request,
                                      const std::vector<FailedCase>& failed,
                                      const KnownFailures& known);

}  // namespace assay
