// The entries of known failures that would list what is new. They have only what the runs showed:
// an entry that is too narrow costs a red night, and one that is too wide can cost a release.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "results/assessment/evidence.h"
#include "results/files/known_failures.h"

namespace assay {

struct Proposal {
  std::string new_name;  // the main one of the findings that it lists
  KnownFailure entry;
};

// One to replace each entry that its bug has outgrown, and one for each other new failure.
std::vector<Proposal> propose_entries(std::span<const RunEvidence> runs,
                                      const KnownFailures& known);

}  // namespace assay
