// Searches for version orders that leave the graph acyclic, where reads do not show them. The
// problem is NP-complete, so the search may give up.
//
// It keeps a topological order of the graph. Where that order lets two writers of a key overlap, or
// a reader miss a version, it chooses which of the two versions is first and adds the edges that
// follow. It tries first the choice that disturbs the order less. If both close a cycle, it jumps
// back to the latest choice on those cycles.
#pragma once

#include "checkers/checker.h"
#include "checkers/txn/evidence.h"

namespace assay::txn {

enum class Outcome : uint8_t { kHolds, kUndecided, kFails };

// The models that were asked for get a full search. Others get one in proportion to the history.
enum class Effort : uint8_t { kBrief, kFull };

struct SearchLimit {
  const Budget& budget;
  Effort effort;

  size_t steps_for(size_t arcs) const {
    return effort == Effort::kFull ? 20'000'000 + 50 * arcs : 500'000 + 20 * arcs;
  }
};

struct Refutation {
  // Every choice of version orders closes one of these cycles, unless `is_partial`.
  std::vector<Cycle> cycles;
  bool is_partial = false;
};

// The view must be acyclic.
Outcome search_version_orders(const View& view, const Evidence& evidence, SearchLimit limit,
                              Refutation& refutation);

}  // namespace assay::txn
