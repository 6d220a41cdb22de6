// `--checker sequential` for a history whose header does not claim sequential reads.
#pragma once

#include <string>
#include <vector>

#include "checkers/checker.h"

namespace assay {

// Adds the claim if `checkers` names that checker. An input error if it names others too, which
// would then demand less of reads, or if the operations are not those of registers.
Result<void> claim_sequential_reads(const std::vector<std::string>& checkers, History& history);

// Sessions that the reader had to split allow more orders, so they make a valid verdict unknown,
// both of that checker and of a model of transactions with session order.
void confirm_sessions(const History& history, Verdict& verdict);

}  // namespace assay
