// Fingerprints: names for the failures of a run that do not depend on seeds, keys, nodes or times.
// Users keep them in files, so they must stay the same between releases. See docs/failures.md.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"

namespace assay {

// One for each violation that no other violation of the run explains: "stale-read", "crash: code
// 3". Empty unless the run is invalid or blocked.
std::vector<std::string> fingerprints(const Verdict& run);

// All of them in one line, for display.
std::string fingerprint(const Verdict& run);

// False if a violation may have gone unseen: a safety check was undecided, the run was
// interrupted, or the harness failed.
bool is_fully_checked(const Verdict& run);

}  // namespace assay
