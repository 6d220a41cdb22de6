// The failures of one or more runs, grouped by fingerprint.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "checkers/base/value.h"
#include "results/assessment/triage.h"

namespace assay {

struct FailedRun {
  std::string name;  // a test case or a run folder
  std::string run_folder;
  std::string witness;
};

enum class FailureStatus { kNew, kExpired, kKnown, kNoLongerSeen };

struct FailureGroup {
  FailureStatus status = FailureStatus::kNew;
  KnownFailure entry;  // of a new failure, only the fingerprint
  std::vector<FailedRun> runs;
  std::string why_new;   // although an entry names it
  std::string proposal;  // entries for the new failures that it names
};

using FailureSummary = std::vector<FailureGroup>;  // in the order of FailureStatus

// Leaves out negative controls.
FailureSummary summarize_failures(std::span<const RunEvidence> runs, const KnownFailures& known);

const char* failure_status_name(FailureStatus status);

// Each is empty for an empty summary. A new failure comes with an entry to paste.
std::string failures_text(const FailureSummary& summary);
Value failures_to_value(const FailureSummary& summary);

}  // namespace assay
