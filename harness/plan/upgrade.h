// The target that nodes become in a rolling upgrade.
#pragma once

#include <string>

#include "harness/plan/plan.h"

namespace assay {

// Sets plan.upgraded: the plan's target with each `upgrade.OPTION=VALUE` applied. It stays null if
// there is no such setting. One that does not change how a node starts is an input error.
Result<void> plan_upgrade(Plan& plan, const TargetInfo& info);

// What Target::binaries and Target::uploads name, for both versions.
std::vector<std::string> binaries_of(const Plan& plan);
std::vector<std::string> uploads_of(const Plan& plan);

}  // namespace assay
