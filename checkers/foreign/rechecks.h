// A history from another tool does not say how it should be read. These functions check it again
// under other readings, so that a verdict that depends on the reading says so.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"

namespace assay {

// Without witnesses, and apart from an early end; unknown if the checkers do not accept the
// history.
Word word_only(const History& history, const std::vector<std::string>& checkers, Budget budget);

// For a history whose times contradict its line order: makes the verdict unknown unless the order
// of the times gives the same one.
void confirm_in_time_order(const History& history, const std::vector<std::string>& checkers,
                           const Budget& budget, Verdict& verdict);

// For an invalid history whose initial value is not known: makes the verdict unknown if one of the
// values that were read would clear it. If none would, and null was never read, the history gets
// one of them as its initial value, so that the witness does not blame the first read.
void confirm_for_any_initial(History& history, const std::vector<std::string>& checkers,
                             Budget budget, Verdict& verdict);

// Maelstrom records the answer "key does not exist" as a failed read, which checkers skip. For a
// history of registers: checks it with those as reads of null. If the verdict is then worse,
// replaces the history and the verdict, and returns true.
Result<bool> confirm_absent_keys(History& history, const std::vector<std::string>& checkers,
                                 const Budget& budget, Verdict& verdict);

// For transactions that fail the default model: adds the strongest levels that they satisfy.
void name_weaker_levels(History& history, Budget budget, Verdict& verdict);

// Adds to an invalid verdict the options that would clear it, if any do. The history's header is
// changed meanwhile, and restored.
void name_clearing_options(History& history, const std::vector<std::string>& checkers,
                           const Budget& budget, Verdict& verdict);

}  // namespace assay
