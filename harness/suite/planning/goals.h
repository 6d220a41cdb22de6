// Goals: what a certificate must show. Each has a name, such as "H3 under partition". Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/suite/suite.h"
#include "results/assessment/certificate.h"

namespace assay {

using Goals = std::set<std::string>;

// The record of a run in which everything goes as planned.
CertificateCell best_record(const PlannedRun& run);

// Each guarantee, also under each fault that it requires, and each declared item. No further run
// can serve a guarantee that is violated, or what a trigger has left out, so those count too.
Goals goals_reached(const Suite& suite, const std::vector<RunEvidence>& runs);

// Requires the shortest test cases that, with those required already, reach all that the suite can.
void require_goals(Suite& suite);

}  // namespace assay
