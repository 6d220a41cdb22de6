// The names in a suite's description, profile and known failures that match nothing.
#pragma once

#include "harness/suite/suite.h"
#include "results/files/known_failures.h"

namespace assay {

// Releases have accepted them, so they are warnings.
std::vector<std::string> unmatched_names(const Suite& suite, const KnownFailures& known);
// For a single run, which cannot know the test cases and faults that an entry is meant for.
std::vector<std::string> unmatched_fingerprints(const KnownFailures& known);

}  // namespace assay
