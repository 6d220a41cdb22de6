// The search: written test cases and drawn runs, which get equal CPU time.
#pragma once

#include <optional>

#include "harness/suite/choosing/suite_state.h"

namespace assay {

std::optional<PlannedRun> next_in_search(const SuiteState& suite);

}  // namespace assay
