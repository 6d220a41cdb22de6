// Packs the test cases of a round onto fewer clusters. A pack is one run with all goals and all
// workloads of its members. Pure. See docs/internals/architecture.md.
#pragma once

#include "harness/suite/planning/case_fitter.h"

namespace assay {

inline constexpr const char* kPackPrefix = "pack.";

// Each pack takes the place of its first member. One of `required` shares only with the others.
std::vector<SuiteCell> packed_cells(const std::vector<SuiteCell>& cells,
                                    const std::set<size_t>& required,
                                    const std::set<std::string>& unpacked,
                                    const CaseFitter& fitter);

}  // namespace assay
