// The checkers, one line each: its function NAME_checker() is defined in the file of that name.
// Order is that in which they run and are shown.
#pragma once

#include "checkers/checker.h"

#define ASSAY_CHECKERS(X) \
  X(linearizable)         \
  X(isolation)            \
  X(workload)             \
  X(api)                  \
  X(lease)                \
  X(counter)              \
  X(set_elements)         \
  X(unique_ids)           \
  X(ttl)                  \
  X(echo)                 \
  X(long_fork)            \
  X(log)                  \
  X(queue)                \
  X(version_order)        \
  X(one_history)          \
  X(update_chain)         \
  X(conflicts)            \
  X(revisions)            \
  X(field_ownership)      \
  X(durable)              \
  X(fill)                 \
  X(dirty_reads)          \
  X(fresh_reads)          \
  X(reconcile)            \
  X(object_count)         \
  X(lock)                 \
  X(bank)                 \
  X(unique_names)         \
  X(snapshot_reads)       \
  X(sequential)           \
  X(minority_silence)     \
  X(convergence)          \
  X(stats)                \
  X(non_vacuity)          \
  X(availability)         \
  X(readable)             \
  X(member_agreement)     \
  X(node_exits)           \
  X(actions)              \
  X(exposure)             \
  X(soak)                 \
  X(coverage)             \
  X(watch)

namespace assay {

#define ASSAY_DECLARE_CHECKER(NAME) const Checker& NAME##_checker();
ASSAY_CHECKERS(ASSAY_DECLARE_CHECKER)
#undef ASSAY_DECLARE_CHECKER

}  // namespace assay
