// The violations in a run's verdict, with fingerprints: names that do not depend on seeds, keys,
// nodes or times. See docs/failures.md.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"
#include "results/assessment/guarantee.h"
#include "results/assessment/status.h"

namespace assay {

// The first violation of one kind in a run.
struct RunFinding {
  Status status = Status::kInvalid;  // or kBlocked
  std::string fingerprint;
  bool consequence = false;  // another violation explains it, and the fingerprint is that one's
  GuaranteeSet violates;
  GuaranteeSet suspects;  // as in AnomalyKind
  std::string check;
  std::string witness;          // one sentence
  Nanos time = kNever;          // by which it had shown
  std::string variant;          // of its anomaly; not stored
  bool in_list = false;         // as in Anomaly
  int64_t keys = 0;             // on which this kind showed, as far as the check names them
  std::string own_fingerprint;  // of a consequence: the one that it would have without its cause

  // What an entry of the known failures must list. That of its cause is not enough, because a
  // second bug can look like a consequence of the first.
  const std::string& name() const {
    return own_fingerprint.empty() ? fingerprint : own_fingerprint;
  }
  bool is_crash() const { return violates.contains(Guarantee::kNoCrashes); }
};

// Causes come first. One violation explains another only if it is not later, and is on the same
// keys or, without keys, on the same nodes. Empty unless the run is invalid or blocked.
std::vector<RunFinding> findings_of(const Verdict& run);

// The verdict in an order, and with reasons, that make a report lead with this finding.
Verdict led_by(Verdict run, const RunFinding& finding);

// Sorted, and without those of consequences.
std::vector<std::string> fingerprints(const std::vector<RunFinding>& findings);
std::vector<std::string> fingerprints(const Verdict& run);
// All of them in one line, for display.
std::string fingerprint(const Verdict& run);

}  // namespace assay
