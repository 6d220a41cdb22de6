// Another tool's file may have a second plausible reading. A verdict stands only if each such
// reading was checked and gives it too.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/history/history_io.h"

namespace assay {

struct TriedReading {
  Safety safety = Safety::kUnknown;  // also if the reader or the model rejects the reading
  std::vector<size_t> witness;
  bool ran_out = false;  // of time or memory
};

// Checks another reading of a history. The budget need not have a program.
TriedReading try_reading(const Result<History>& history, Budget budget,
                         const std::vector<std::string>& checkers = {});

struct Doubt {
  std::string option;          // chooses the other reading
  std::string present_option;  // confirms the one that was checked
  std::function<TriedReading()> check;
  bool is_likely = false;  // the name of its field speaks for the other reading
};

// An input error that names both options, if some other reading contradicts `safety` or stays
// undecided. A verdict that is invalid in a likely reading too says so, because the witness may
// differ.
Result<void> settle(const std::vector<Doubt>& doubts, Verdict& verdict);

// Options with which the file is read and checked once more.
struct Rereading {
  std::string entry;  // of the mapping
  std::optional<EventOrder> order;
  std::optional<bool> independent;
};
using CheckAgain = std::function<TriedReading(const Rereading&)>;

// Empty if it has no entries.
std::optional<Doubt> doubt_about(const SecondMeaning& meaning, const CheckAgain& check_again);

bool is_named_like_key(Symbol field);
bool is_named_like_participant(Symbol field);  // a server or a client

}  // namespace assay
