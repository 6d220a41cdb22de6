// In the stock bank every account starts at 0, so its balances must follow from the transfers: all
// that were acknowledged before a read began, and any subset of the concurrent and unknown ones.
// A read that may be old has any subset of those that have begun.
#pragma once

#include <optional>

#include "checkers/invariants/invariant_model.h"

namespace assay {

// Which reads must show every acknowledged transfer.
enum class CurrentBalances : uint8_t {
  kUnknownStart,  // none: it is not the stock bank
  kMayBeLost,     // none: the store does not claim to keep its data under the run's faults
  kSomeFinalRead,
  kEveryRead,
};
CurrentBalances current_balances(const History& history);

struct BalanceCheck {
  std::optional<Finding> wrong;
  size_t undecided_reads = 0;  // for which the search for a subset gave up
};
BalanceCheck check_balances(const History& history, const linearizable::KeyGroup& key,
                            CurrentBalances current, const Budget& budget);

}  // namespace assay
