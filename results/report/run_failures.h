// How the failures of a single run compare with its known failures.
#pragma once

#include "results/assessment/assess.h"
#include "results/files/run_info.h"

namespace assay {

inline RunEvidence run_evidence(const Verdict& verdict, const RunInfo& info) {
  RunEvidence run = evidence_of(verdict);
  run.name = run.run_folder = info.folder;
  if (info.interrupted) run.completion = std::max(run.completion, Status::kUnknown);
  if (!info.failure.empty()) run.completion = Status::kFailed;
  return run;
}

// The run's next worst outcome if all its violations are known; nothing if it has none, or others.
inline std::optional<Status> outcome_apart_from_known(const Verdict& verdict, const RunInfo& info) {
  if (info.known_failures.entries.empty() || !is_violation(status_of(verdict.word())))
    return std::nullopt;
  const RunEvidence rest = without_excused(run_evidence(verdict, info), info.known_failures);
  return rest.findings.empty() ? std::optional(rest.outcome()) : std::nullopt;
}

inline Verdict with_new_failure_first(const Verdict& verdict, const RunInfo& info) {
  const RunEvidence run = run_evidence(verdict, info);
  const auto rest = without_excused(run, info.known_failures).findings;
  return rest.empty() || rest.size() == run.findings.size() ? verdict : led_by(verdict, rest[0]);
}

// Whether known failures are all that keeps the run from being valid.
inline bool is_known_failure(const Verdict& verdict, const RunInfo& info) {
  return outcome_apart_from_known(verdict, info) == Status::kValid;
}

// Empty without known failures to compare with.
inline FailureSummary run_failures(const Verdict& verdict, const RunInfo& info) {
  if (info.known_failures.entries.empty()) return {};
  const RunEvidence run = run_evidence(verdict, info);
  return summarize_failures({&run, 1}, info.known_failures);
}

}  // namespace assay
