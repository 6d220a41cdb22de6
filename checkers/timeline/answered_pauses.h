// A node's agent sees only that the processes it knows have stopped. The clients see whether the
// server was among them.
#pragma once

#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay {

// Clears `bit` of each pause during which a victim served a request, and says so in its evidence.
void discount_answered_pauses(const History& history, std::vector<FaultInterval>& faults);

}  // namespace assay
