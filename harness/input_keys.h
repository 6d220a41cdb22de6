// Which calls of another tool's history share a state, for a model program. The program is the
// budget's. An input error says that two plausible readings give different verdicts.
#pragma once

#include "checkers/checker.h"

namespace assay {

// Gives each call the key in this member of its argument, such as "Key" or "Put.Name". With "none",
// no call has a key.
Result<History> keyed_by_field(const History& history, const std::string& field);

// For a history without keys, whose arguments may have one. Adds a warning that tells the reading.
Result<void> confirm_one_state(History& history, const Verdict& verdict, const Budget& budget);

// `verdict` took the values of `whole` for Jepsen's [key value].
Result<void> confirm_pairs_are_keyed(const History& whole, const Verdict& verdict,
                                     const Budget& budget);

}  // namespace assay
