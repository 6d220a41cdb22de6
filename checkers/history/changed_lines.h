// Copies a history with some of its lines changed.
#pragma once

#include <functional>

#include "checkers/history/history.h"

namespace assay {

// `change` gets each line in order. The copy keeps the header, the warnings and each line's place
// in its file. An input error if the changed lines do not pair up.
Result<History> with_changed_lines(const History& history, const std::function<void(Op&)>& change);

}  // namespace assay
