// The triggers that a run has met, each as narrow as its evidence allows.
#pragma once

#include <vector>

#include "results/assessment/evidence.h"

namespace assay {

struct Exposure {
  Trigger trigger;
  FaultEffect effect = FaultEffect::kOther;

  bool is_within(const Trigger& wider) const;
};

std::vector<Exposure> exposures_before(const RunEvidence& run, Nanos time);
bool meets_any(const std::vector<Exposure>& exposures, const Triggers& triggers);

}  // namespace assay
