// What the parts of one simulation share.
#pragma once

#include <functional>

#include "checkers/base/rng.h"
#include "targets/api/target.h"
#include "targets/backends/sim/invariants.h"
#include "targets/backends/sim/settings.h"
#include "targets/stores/raft/replica/replica.h"

namespace assay::sim {

struct World {
  Loop& loop;
  Settings settings;
  Rng seed;  // only split into streams, so that a draw in one part does not shift the others
  std::vector<NodeInfo> nodes;
  // Adds an observer line to the history.
  std::function<void(Symbol f, Value value)> observe;
  std::function<void(const raft::Violation&)> on_violation;
  std::unique_ptr<raft::Invariants> invariants;  // null if they are off, or after a violation
  // The rare branches that ended processes have taken.
  raft::Marks core_marks;
  raft::ReplicaMarks replica_marks;
  int64_t request_bytes = 0, peer_bytes = 0;  // that clients and nodes have sent so far

  void after(Nanos delay, std::function<void()> fn) const {
    loop.at(loop.now() + delay, std::move(fn));
  }
};

inline Nanos draw(Rng& rng, const TimeRange& range) {
  return Nanos{rng.between(range.min.count, range.max.count)};
}

}  // namespace assay::sim
