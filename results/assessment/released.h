// Puts what releases up to b1c5eba stored into today's terms, as it is read.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "results/assessment/evidence.h"

namespace assay {

// Recovers the fault tallies and the crashes of a stored verdict, which had them only as text.
void upgrade_released_verdict(Verdict& run);

// The evidence in a record that has only its verdict, its fingerprints and its guarantees. It names
// the failures, and is evidence for nothing else.
RunEvidence released_evidence(Status outcome, std::vector<std::string> fingerprints,
                              const std::map<Guarantee, RunStatus>& statuses);

// In those releases, only the fault of that name met a required fault.
FaultTally released_tally(const std::string& kind, int64_t took_effect, int64_t healed);

}  // namespace assay
