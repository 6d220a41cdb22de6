// The failures of one or more runs, grouped by fingerprint.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/value.h"
#include "results/known_failures.h"

namespace assay {

struct FailedRun {
  std::string name;  // a test case or a run folder
  std::vector<std::string> fingerprints;
  bool fully_checked = true;

  bool is_excused(const KnownFailures& known) const {
    return fully_checked && known.covers(fingerprints);
  }
};

enum class FailureStatus { kNew, kExpired, kKnown, kNoLongerSeen };

struct FailureGroup {
  FailureStatus status = FailureStatus::kNew;
  KnownFailure entry;  // of a new failure, only the fingerprint
  std::vector<FailedRun> runs;
};

using FailureSummary = std::vector<FailureGroup>;  // in the order of FailureStatus

FailureSummary summarize_failures(const std::vector<FailedRun>& runs, const KnownFailures& known);

const char* failure_status_name(FailureStatus status);

// Each is empty for an empty summary. A new failure comes with an entry to paste.
std::string failures_text(const FailureSummary& summary);
std::string failures_markdown(const FailureSummary& summary);
Value failures_to_value(const FailureSummary& summary);

}  // namespace assay
