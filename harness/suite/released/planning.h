// How earlier releases planned their suites. Frozen: their folders must go on to verify, merge and
// resume.
#pragma once

#include <memory>

#include "harness/suite/planning/planning_rules.h"

namespace assay {

// Those of the release that stored the request; today's for a new one.
std::unique_ptr<PlanningRules> planning_rules_of(const CertifyRequest& request);

}  // namespace assay
