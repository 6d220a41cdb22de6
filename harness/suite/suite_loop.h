// The loop of a suite: starts what next_run() chooses, and records every attempt in cells.jsonl.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/executing/runner.h"
#include "harness/suite/planning/test_plan.h"
#include "harness/suite/recording/night_state.h"
#include "harness/suite/recording/retention.h"
#include "results/assessment/certificate.h"

namespace assay {

struct LoopOptions {
  std::string folder;  // absolute; attempts recorded there are not repeated
  int jobs = 0;        // 0: as the profile says
  SuitePolicy policy;
  StorageOptions storage;
  Nanos max_time = kNever;  // of this command
  Nanos used = {};          // of it, before the executor's clock began
  NightState earlier = {};
  // Unless empty, the suite runs these and nothing else.
  std::vector<PlannedRun> only = {};  // NOLINT(readability-redundant-member-init): optional
};

struct LoopResult {
  SuiteEnd end = SuiteEnd::kCompleted;
  Suite suite;
  std::vector<CertificateCell> records;  // in the order in which they finished
  CertificateBudget budget;
  bool disk_filled = false;   // after a violation; without one, a full disk is an error
  std::string start_failure;  // why it has stopped, if no run got as far as a first request
  // If the suite has stopped because tracing breaks the store: as in RunPurpose.
  std::optional<std::set<std::string>> tracer_crashes;
};

// How many runs the request's SSH hosts take at once.
struct HostCapacity {
  int most = 1;
  std::string limit;  // why no more, or how to allow more
};
HostCapacity clusters_on_hosts(const CertifyRequest& request);

// How many test cases run at once. `wanted` is as LoopOptions::jobs.
Jobs suite_jobs(const CertifyRequest& request, int wanted);

// An input error if the folder's records come from other programs or settings.
Result<LoopResult> run_loop(const CertifyRequest& request, const LoopOptions& options,
                            Executor& executor, Console& console);

}  // namespace assay
