// Whether a field that the reader did not use would change the verdict. Its values suggest what it
// could mean, and the file is read again with that meaning.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/history/history_io.h"

namespace assay {

// Reads the file with one more entry in its mapping, and in that order if one is given.
using ReadAgain =
    std::function<Result<History>(const std::string& entry, std::optional<EventOrder> order)>;

// An input error if a likely reading gives another verdict. An unlikely one gives a warning, as
// does one that the budget leaves undecided.
Result<void> confirm_unused_fields(History& history, Safety safety,
                                   const std::vector<std::string>& checkers, const Budget& budget,
                                   const ReadAgain& read_again);

}  // namespace assay
