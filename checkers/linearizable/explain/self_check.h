// Would the checker have seen a bug in this very history? Errors are planted in copies of some of
// its keys, and the copies are judged.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "checkers/base/rng.h"
#include "checkers/checker.h"
#include "checkers/history/history.h"
#include "checkers/linearizable/register/key_history.h"
#include "checkers/planted/planted_kind.h"

namespace assay::linearizable {

// The history up to a position. What had not returned then has an unknown outcome, except that
// what failed later has certainly not happened.
KeyHistory cut_at(const KeyHistory& key, Position position);

// Copies of the key's first operations, each with one error that is certainly a violation.
std::map<PlantedKind, KeyHistory> copies_with_errors(const History& history, const KeyGroup& group,
                                                     size_t operations_max, Rng rng);

// Adds to the verdict of a valid history how many errors were planted and detected.
void add_self_check(const History& history, const std::vector<KeyGroup>& groups,
                    const Budget& budget, Verdict& verdict);

}  // namespace assay::linearizable
