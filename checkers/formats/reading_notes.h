// What a reader made of a file without Assay's header, so that a result can say it.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/base/symbol.h"

namespace assay {

// What became of values that may be Jepsen's [key value]. Only for a model program is splitting
// them a guess.
enum class PairGuess : uint8_t { kNone, kSplit, kWhole };

struct SecondMeaning {
  std::set<std::string> entries;       // such as "absent=code:404"
  std::set<std::string> ruled_out_by;  // such as "fail@get=code:404"
};

// Entries that would give another meaning to words which the mapping calls failures.
struct FailureWords {
  std::set<std::string> errors;  // "error=reason": a failed cas has not compared
  SecondMeaning absent;          // a read has found no key
  SecondMeaning unknown;         // a change may have had an effect
};

struct ReadingNotes {
  std::vector<std::string> mapping;  // "process=client", of the fields that have other names
  std::vector<Symbol> unused;        // fields; an operation's extra has those that may matter
  bool assumes_outcomes = false;     // a record without one was taken as ok
  bool splits_sessions = false;      // some operation was given a process of its own
  PairGuess pairs = PairGuess::kNone;
  FailureWords failure_words;
  // Unused fields whose names suggest a role that "value" has taken, each after that role.
  std::vector<std::pair<std::string_view, Symbol>> passed_over;
  std::unordered_map<int64_t, Symbol> process_names;  // the file's, by the number that each got
  std::optional<std::string> text;                    // of a short pipe, which cannot be read again
};

}  // namespace assay
