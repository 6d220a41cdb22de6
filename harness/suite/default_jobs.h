// How many runs of a target this machine can take at once.
#pragma once

#include <algorithm>
#include <cmath>
#include <string>
#include <thread>

#include "harness/plan/spec.h"
#include "targets/api/target.h"

namespace assay {

// An overloaded machine makes a correct store look unavailable. Only the bundled stores are known
// to be light enough for `per_core`, and a described one needs a process per client besides.
inline int default_jobs(const std::string& target, BackendKind backend, double per_core) {
  if (backend == BackendKind::kSim) per_core = 1;  // a simulation never waits
  const TargetInfo* known = find_target(target);
  if (known == nullptr || !known->bundled)
    per_core = std::min(per_core, known != nullptr && !known->described ? 1.0 : 0.5);
  return std::max(1, static_cast<int>(std::lround(per_core * std::thread::hardware_concurrency())));
}

}  // namespace assay
