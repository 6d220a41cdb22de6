// What a finding means to a client, whichever check has seen it.
#pragma once

#include <compare>
#include <string>

#include "results/assessment/anomaly_kinds.h"
#include "results/assessment/findings.h"

namespace assay {

struct Symptom {
  Harm harm = Harm::kOther;
  // Tells symptoms of one harm apart: the view, action, workload or check, or a crash's
  // fingerprint.
  std::string part;

  auto operator<=>(const Symptom&) const = default;
  std::string title() const;  // "an acknowledged write was lost"
  // The title and its circumstances, with a capital and a final stop.
  std::string headline(const std::string& circumstances) const;
};

const AnomalyKind& kind_of_finding(const RunFinding& finding);
Symptom symptom_of(const RunFinding& finding);

}  // namespace assay
