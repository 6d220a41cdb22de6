// Consistent view (Adya's PL-2+): no cycle has exactly one rw edge.
//
// No acyclicity test expresses that, so each rw edge needs a search for a path back. Where reads do
// not show a version order, it is guessed from the order of completions. If the guess closes such a
// cycle, the search branches on one of the guessed pairs on it. It may give up.
#pragma once

#include "checkers/txn/version_search.h"

namespace assay::txn {

// The ww and wr edges of the graph must be acyclic.
Outcome search_consistent_view(const Graph& graph, const Evidence& evidence, SearchLimit limit,
                               Refutation& refutation);

}  // namespace assay::txn
