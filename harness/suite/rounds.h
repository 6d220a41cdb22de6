// Runs the rounds of a profile against a target and records every attempt in cells.jsonl.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/retention.h"
#include "harness/suite/runner.h"
#include "harness/suite/suite.h"
#include "results/certificate.h"

namespace assay {

struct RoundsOptions {
  std::string folder;            // absolute; attempts recorded there are not repeated
  int jobs = 0;                  // 0: as the profile says
  KnownFailures known_failures;  // fail_fast does not stop at these
  bool fail_fast = false;        // stop everything at the target's first violation
  StorageOptions storage;
};

struct RoundsResult {
  SuiteEnd end = SuiteEnd::kCompleted;
  Suite first_round;
  std::vector<CertificateCell> records;  // in the order in which they finished
  bool disk_filled = false;              // after a violation; without one, a full disk is an error
};

// How many test cases run at once. `wanted` is as RoundsOptions::jobs.
Jobs suite_jobs(const CertifyRequest& request, int wanted);

// An input error if the folder's records come from other programs or settings.
Result<RoundsResult> run_rounds(const CertifyRequest& request, const RoundsOptions& options,
                                Executor& executor, Console& console);

}  // namespace assay
