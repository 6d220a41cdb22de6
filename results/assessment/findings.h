// The violations in a run's verdict, with fingerprints: names that do not depend on seeds, keys,
// nodes or times. See docs/failures.md.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/checker.h"
#include "results/assessment/guarantee.h"
#include "results/assessment/status.h"

namespace assay {

// The first violation of one kind in a run.
struct RunFinding {
  Status status = Status::kInvalid;  // or kBlocked
  std::string fingerprint;
  std::string released;      // the fingerprint of earlier releases, which may be coarser
  bool consequence = false;  // another violation explains it, and the fingerprints are that one's
  GuaranteeSet violates;
  GuaranteeSet suspects;  // as in AnomalyKind
  std::string check;
  std::string witness;   // one sentence
  Nanos time = kNever;   // by which it had shown
  std::string variant;   // of its anomaly; only a consequence stores the part that it names
  bool in_list = false;  // as in Anomaly

  bool is_crash() const { return violates.contains(Guarantee::kNoCrashes); }
  bool matches(std::string_view name) const { return name == fingerprint || name == released; }
  // As earlier releases spelled the same fingerprint; never a coarser one.
  const std::string& released_spelling() const;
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
// Whether one of the run's violations has this fingerprint, today or in an earlier release.
bool has_fingerprint(const Verdict& run, std::string_view name);

}  // namespace assay
