// Remembers an answer for this process and for those that it starts, in the environment. All test
// cases of a suite then agree on it, and the next command asks anew.
#pragma once

#include <functional>
#include <string>

#include "checkers/base/error.h"

namespace assay {

// Errors are not remembered. Ask each question first while no other thread starts a process.
Result<std::string> once_per_suite(const std::string& question,
                                   const std::function<Result<std::string>()>& answer);

}  // namespace assay
