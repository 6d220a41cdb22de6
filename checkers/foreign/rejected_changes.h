// Many stores reject a change without an error. They say so with false, with a count of 0 as in
// "UPDATE 0", or by leaving out a flag, as Go's omitempty does.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/history.h"

namespace assay {

// The entries of a mapping for each place in this unused field, itself or a member, that may tell
// of such a rejection.
std::vector<std::string> marks_of_no_effect(const History& history, Symbol field, bool is_invalid);

}  // namespace assay
