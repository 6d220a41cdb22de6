// The search: written test cases and drawn runs, which get equal CPU time.
#pragma once

#include <optional>

#include "harness/suite/choosing/suite_state.h"

namespace assay {

std::optional<PlannedRun> next_in_search(const SuiteState& suite);

// The draw with this number, as the first runs of the search would make it. Nothing if the store
// could take none of its tries.
std::optional<PlannedRun> drawn_run(const SuiteState& suite, int64_t number);

}  // namespace assay
