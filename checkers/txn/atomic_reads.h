// Read atomic: a transaction that sees one write of another sees all of them, or later versions.
// Monotonic atomic view asks this only of its later reads.
//
// A list shows directly whether it has a write. For registers, each such demand orders two
// versions, and the level holds if these orders and the wr edges are acyclic (Biswas and Enea,
// OOPSLA 2019).
#pragma once

#include "checkers/txn/version_search.h"

namespace assay::txn {

inline constexpr std::string_view kFracturedRead = "fractured-read";

// `level` is one of those two. The history must satisfy read committed.
Outcome check_atomic_reads(const Evidence& evidence, TxnModel model, IsolationLevel level,
                           const Budget& budget, Witness& witness);

}  // namespace assay::txn
