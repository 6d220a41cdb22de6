// Runs the rounds of a profile against a target and records every attempt in cells.jsonl.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/executing/runner.h"
#include "harness/suite/recording/night_state.h"
#include "harness/suite/recording/retention.h"
#include "harness/suite/suite.h"
#include "results/assessment/certificate.h"

namespace assay {

struct RoundsOptions {
  std::string folder;            // absolute; attempts recorded there are not repeated
  int jobs = 0;                  // 0: as the profile says
  KnownFailures known_failures;  // fail_fast does not stop at these
  bool fail_fast = false;        // stop everything at the target's first violation
  StorageOptions storage;
  Nanos max_time = kNever;  // of this command
  Nanos used = {};          // of it, before the executor's clock began
  bool queued = false;  // runs wait for other machines, so the profile's target time means nothing
  NightState earlier = {};
  Nanos control_time = kNever;  // for all control runs
  bool explains = false;        // whether some follow the last round, on ext4
  bool steers = false;          // around new failures; see detours.h
  bool tries_untraced = false;  // see tracer_trials.h
  // Unless empty, the one round has these in place of the profile's.
  std::vector<SuiteCell> only = {};  // NOLINT(readability-redundant-member-init): optional
};

struct RoundsResult {
  SuiteEnd end = SuiteEnd::kCompleted;
  Suite first_round;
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

// How many test cases run at once. `wanted` is as RoundsOptions::jobs.
Jobs suite_jobs(const CertifyRequest& request, int wanted);

// The time to which the suite is planned: --max-time, or the profile's target time. May be kNever.
Nanos suite_budget(const CertifyRequest& request, Nanos max_time);

// Empty unless the first round, which ignores the profile's time budget, is expected to exceed it.
std::string overrun_warning(const CertifyRequest& request, Nanos first_round);

// An input error if the folder's records come from other programs or settings.
Result<RoundsResult> run_rounds(const CertifyRequest& request, const RoundsOptions& options,
                                Executor& executor, Console& console);

}  // namespace assay
