// Finds out whether a crash or a harness failure in a traced run is the tracer's doing. Untraced
// and traced runs of its test case take turns, until one of them contradicts that or each has had
// three. Neither has stalls or a wrong clock, under which a crash is the store's.
#pragma once

#include <optional>
#include <set>

#include "harness/suite/choosing/suite_state.h"

namespace assay {

struct TracerTrials {
  std::optional<PlannedRun> next;
  bool is_open = false;        // some trial has not ended
  bool has_failed = false;     // the store has, whatever the tracer did
  bool holds_verdict = false;  // it has not, and a trial can go on
  // Nothing unless a trial has blamed the tracer; else the fingerprints of the crashes, if any.
  std::optional<std::set<std::string>> blamed;
};

TracerTrials tracer_trials(const TestPlan& plan, const Records& records);

// Before the suite begins again untraced: renames its records, so that only their findings count.
void set_aside_traced_runs(std::vector<CertificateCell>& records,
                           const std::set<std::string>& crashes);

}  // namespace assay
