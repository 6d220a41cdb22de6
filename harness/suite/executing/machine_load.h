// How busy this machine is, within the limits of this process: its CPU affinity, and the quotas of
// its control group (for memory, only of version 2).
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "checkers/base/time.h"

namespace assay {

struct MachineSample {
  double cores = 1;
  Nanos cpu_used;  // by all processes on those cores, since some fixed time
  int64_t memory_available = 0;
};

std::set<int> usable_cpus();

// `root` has proc and sys; empty: the real ones.
MachineSample sample_machine(const std::set<int>& cpus, const std::string& root = "");

}  // namespace assay
