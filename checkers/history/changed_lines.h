// Copies a history with some of its lines changed or left out.
#pragma once

#include <functional>

#include "checkers/history/history.h"

namespace assay {

// `change` gets each line in order. The copy keeps the header, the warnings and each line's place
// in its file. An input error if the changed lines do not pair up.
Result<History> with_changed_lines(const History& history, const std::function<void(Op&)>& change);

// The operations on one key, and everything that is not a client's. An input error if it has none.
Result<History> only_key(const History& history, Symbol key);

}  // namespace assay
