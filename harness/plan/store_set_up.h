// Which store a plan runs, and how its nodes are started.
#pragma once

#include <string>

#include "harness/plan/plan.h"

namespace assay {

// The first line that its version command prints. Empty if it has none, or if SSH hosts may have
// another version than this machine.
std::string store_version(const Plan& plan);

// That and the nodes' command lines, without credentials. Empty if the plan starts no processes.
std::string set_up_text(const Plan& plan);

}  // namespace assay
