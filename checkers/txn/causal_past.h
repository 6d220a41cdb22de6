// The causal past of a transaction: those before it in its process, those whose writes it read, and
// their pasts.
//
// Of one process, a past holds a prefix, so only the last write to a key in that prefix matters.
// Processes are taken one at a time, which needs one number per transaction and no vector clocks.
#pragma once

#include "checkers/txn/version_search.h"

namespace assay::txn {

// Gets a read, and a write to its key in the reader's past. False stops the visits.
using PastVisitor = std::function<bool(const ExternalRead& read, Id write)>;

// Visits the last write of the reader's own process. False if it was stopped.
bool visit_session_past(const Evidence& evidence, const PastVisitor& visit);

// Visits the last write of each process, except where it is known to precede the register's value.
// In `order`, each transaction comes before its past. False if it was stopped, or at the limit.
bool visit_causal_past(const Evidence& evidence, std::span<const Id> order, SearchLimit limit,
                       const PastVisitor& visit);

// Few wr and process edges that lead to a transaction from one in its past.
std::vector<Edge> causal_path(const Evidence& evidence, Id from, Id to);

}  // namespace assay::txn
