// How the failures of a single run compare with its known failures.
#pragma once

#include "results/failure_summary.h"
#include "results/fingerprint.h"
#include "results/run_info.h"

namespace assay {

inline FailedRun failed_run(const Verdict& verdict, const RunInfo& info) {
  return {info.folder, fingerprints(verdict),
          is_fully_checked(verdict) && info.failure.empty() && !info.interrupted};
}

inline bool is_known_failure(const Verdict& verdict, const RunInfo& info) {
  return failed_run(verdict, info).is_excused(info.known_failures);
}

// Empty without known failures to compare with.
inline FailureSummary run_failures(const Verdict& verdict, const RunInfo& info) {
  if (info.known_failures.entries.empty()) return {};
  return summarize_failures({failed_run(verdict, info)}, info.known_failures);
}

}  // namespace assay
