// TestPlan: all that a suite knows before its first run.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/suite/planning/case_fitter.h"
#include "harness/suite/planning/goals.h"

namespace assay {

// What the command adds to the request. It is not stored, so --resume may change it.
struct SuitePolicy {
  KnownFailures known;
  bool fail_fast = false;       // stop everything at the first new failure
  bool has_limit = false;       // of --max-time
  bool explores = false;        // it draws runs, and learns from failures
  bool explains = false;        // a failure after a power loss is tried on ext4
  bool tries_untraced = false;  // see tracer_trials.h
  Nanos diagnosis_time = kNever;
  std::vector<PlannedRun> earlier_failures = {};  // NOLINT(readability-redundant-member-init)
  std::map<std::string, int64_t> nights = {};     // NOLINT(readability-redundant-member-init)
};

struct TestPlan {
  const CertifyRequest& request;
  SuitePolicy policy;
  CaseFitter fitter;
  Suite suite;
  std::vector<PlannedRun> checklist;  // in the order in which they start
  Goals goals;                        // that its required runs are to reach
  std::vector<PlannedRun> written;    // for the search, in the order of their turns
  int turns_max = 1;                  // of each test case
  bool draws = false;

  const PlannedRun* find(const std::string& id) const;  // in the checklist or the suite
};

// The request must outlive the result. Errors are the user's input.
Result<TestPlan> make_test_plan(const CertifyRequest& request, SuitePolicy policy);

}  // namespace assay
