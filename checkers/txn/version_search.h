// Searches for version orders that leave the graph acyclic, where reads do not show them. The
// problem is NP-complete, so the search may give up.
//
// It keeps a topological order of the graph. Where that order lets two writers of a key overlap, or
// a reader miss a version, it chooses which of the two versions is first and adds the edges that
// follow. If both choices close a cycle, it jumps back to the latest choice on those cycles.
#pragma once

#include "checkers/checker.h"
#include "checkers/txn/evidence.h"

namespace assay::txn {

enum class Outcome : uint8_t { kHolds, kUndecided, kFails };

struct Refutation {
  // Every choice of version orders closes one of these cycles, unless `is_partial`.
  std::vector<Cycle> cycles;
  bool is_partial = false;
};

// The view must be acyclic.
Outcome search_version_orders(const View& view, const Evidence& evidence, const Budget& budget,
                              Refutation& refutation);

}  // namespace assay::txn
