// A history from another tool does not say how it should be read. These functions check it again
// under other readings, so that a verdict that depends on the reading says so.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"

namespace assay {

// For a history whose times contradict its line order: makes the verdict unknown unless the order
// of the times gives the same one.
void confirm_in_time_order(const History& history, const std::vector<std::string>& checkers,
                           Budget budget, Verdict& verdict);

// For an invalid history whose initial value is not known: makes the verdict unknown if one of the
// values that were read would clear it.
void confirm_for_any_initial(History& history, const std::vector<std::string>& checkers,
                             Budget budget, Verdict& verdict);

// For transactions that fail the default model: adds the strongest levels that they satisfy.
void name_weaker_levels(History& history, Budget budget, Verdict& verdict);

// Adds to an invalid verdict the options that would clear it, if any do. The history's header is
// changed meanwhile, and restored.
void name_clearing_options(History& history, const std::vector<std::string>& checkers,
                           Budget budget, Verdict& verdict);

// Sets a member of the header's line.
void set_header_member(HistoryHeader& header, std::string_view name, Value value);

}  // namespace assay
