// Links that were healed, but on which TCP still waited to retransmit. That silence is the fault's,
// not the store's.
//
// The completion of a nemesis operation lists them: "backoff": [[from, to, nanoseconds left], …].
#pragma once

#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay {

// Each as a healed cut of one link, which lasts until the retransmission. Malformed ones are
// skipped.
std::vector<FaultInterval> backoffs_after(const Op& completion);

// `faults`, and the backoffs of the whole history.
std::vector<FaultInterval> with_backoffs(const History& history, std::vector<FaultInterval> faults);

}  // namespace assay
