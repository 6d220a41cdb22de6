// The target that a description makes of a store.
#pragma once

#include <string>

#include "targets/adapters/exec/description.h"
#include "targets/api/target.h"

namespace assay::exec {

// Its options are the description's, its name too: `--set NAME.option=value`. Making the target
// fails where the client program is not there to be executed.
TargetInfo exec_target(Description description);

// One for each NAME/NAME.json in the folder, by name. A broken one fails only when it is made.
std::vector<TargetInfo> described_targets(const std::string& folder);

}  // namespace assay::exec
