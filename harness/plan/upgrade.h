// The target that nodes become in a rolling upgrade.
#pragma once

#include <string>

#include "harness/plan/plan.h"

namespace assay {

// Sets plan.upgrades: the target with each `upgrade.OPTION=VALUE` applied, then also with each
// `upgrade.2.OPTION=VALUE`, and so on. With --fill or --soak, it also sets plan.restarts.
Result<void> plan_upgrade(Plan& plan, const TargetInfo& info);

// What Target::binaries and Target::uploads name, for both versions.
std::vector<std::string> binaries_of(const ClusterPlan& plan);
std::vector<std::string> uploads_of(const ClusterPlan& plan);

}  // namespace assay
