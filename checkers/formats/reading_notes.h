// What a reader made of a file without Assay's header, so that a result can say it.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/base/symbol.h"

namespace assay {

struct ReadingNotes {
  std::vector<std::string> mapping;  // "process=client", of the fields that have other names
  std::vector<Symbol> unused;        // fields; an operation's extra has those that may matter
  bool assumes_outcomes = false;     // a record without one was taken as ok
  std::unordered_map<int64_t, Symbol> process_names;  // the file's, by the number that each got
  std::optional<std::string> text;                    // of a short pipe, which cannot be read again
};

}  // namespace assay
