// Selects the checkers for a history, and reports operations that none of them checks.
//
// A header names two lists. `checkers` are those that the workload is meant to exercise: if one has
// nothing to check, the run is vacuous. `extra_checkers` hold for whatever else was recorded: their
// violations count, but they may have nothing to check.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"

namespace assay {

struct CheckerSelection {
  std::vector<const Checker*> required;
  std::vector<const Checker*> extra;
  std::vector<const Checker*> optional;  // those of `required` that nobody asked for by name
  std::vector<std::string> unchecked;    // one sentence for each gap in what they check
};

// Only checkers that apply are selected. Non-empty `names` replace both lists of the header. An
// unknown name, or a history that a required checker does not accept, is an input error.
Result<CheckerSelection> select_checkers(const History& history,
                                         const std::vector<std::string>& names);

}  // namespace assay
