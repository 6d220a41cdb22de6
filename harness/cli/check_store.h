// `assay check` on a folder of many Jepsen runs: one table.
#pragma once

#include <string>
#include <vector>

#include "checkers/foreign/checking.h"
#include "harness/cli/verbs.h"

namespace assay {

// Checks the runs in parallel. The exit code is 1 if any is invalid, and else the worst.
// `model_program` is a command, or empty.
ExitCode check_store(const CheckArgs& args, const std::vector<std::string>& runs,
                     const Conventions& conventions, const std::vector<std::string>& model_program,
                     const CheckLimits& limits);

}  // namespace assay
