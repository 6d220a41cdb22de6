// Which calls of another tool's history share a state, and the doubts about that. A doubt refers to
// the arguments that it was made from, which must outlive it.
#pragma once

#include "checkers/foreign/doubts.h"

namespace assay {

// Gives each call the key in this member of its argument, such as "Key" or "Put.Name". With "none",
// no call has a key.
Result<History> keyed_by_field(const History& history, const std::string& field);

// For the budget's model program and a history without keys: the members of its arguments that may
// be one.
std::vector<Doubt> doubts_about_input_keys(const History& history, Safety safety,
                                           const Budget& budget);

// For a history with reading notes: whether values that are pairs are Jepsen's [key value].
std::optional<Doubt> doubt_about_pairs(const History& history, Safety safety,
                                       const CheckAgain& check_again);

}  // namespace assay
