// Puts what releases up to b1c5eba stored into today's terms, so that one assessment serves both.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "results/assessment/evidence.h"

namespace assay {

// Recovers the fault tallies and the crashes of a stored verdict, which had them only as text.
void upgrade_released_verdict(Verdict& run);

// What a run said of each clause under the released rules (checkers/clauses.h).
std::map<Guarantee, RunStatus> released_statuses(const Verdict& run, std::string_view workload);

// The evidence in a released record. Its checks are named after their clauses, so that it meets
// only the obligations of a released certificate, whose checks are named alike.
RunEvidence released_evidence(Status outcome, const std::map<Guarantee, RunStatus>& statuses);

// In those releases, only the fault of that name met a required fault.
FaultTally released_tally(const std::string& kind, int64_t took_effect, int64_t healed);

}  // namespace assay
