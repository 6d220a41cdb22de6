// Which calls of another tool's history share a state, for a model program. The program is the
// budget's. An input error says that two plausible readings give different verdicts.
#pragma once

#include "checkers/checker.h"

namespace assay {

struct TriedReading {
  Safety safety = Safety::kUnknown;
  std::vector<size_t> witness;
  bool ran_out = false;  // of time or memory

  bool is_decided() const { return safety == Safety::kValid || safety == Safety::kInvalid; }
  bool operator==(const TriedReading&) const = default;
};

// Checks another reading of a history, without a witness. The budget need not have a program.
TriedReading try_reading(const Result<History>& history, Budget budget,
                         const std::vector<std::string>& checkers = {});
const char* reading_word(Safety safety);
void warn_of_unsettled(History& history, const std::string& option);
bool is_named_like_key(Symbol field);

// Gives each call the key in this member of its argument, such as "Key" or "Put.Name". With "none",
// no call has a key.
Result<History> keyed_by_field(const History& history, const std::string& field);

// For a history without keys, whose arguments may have one. Adds a warning that tells the reading.
Result<void> confirm_one_state(History& history, const Verdict& verdict, const Budget& budget);

// `history` and its verdict took the values of `whole` for Jepsen's [key value].
Result<void> confirm_pairs_are_keyed(History& history, const History& whole, const Verdict& verdict,
                                     const Budget& budget);

}  // namespace assay
