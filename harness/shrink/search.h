// The search of `assay shrink`. Real runs are not deterministic, so a candidate passes three
// stages: one run screens it, several more accept it, and fresh runs measure the reproduction rate.
// In the simulator one run decides, which leaves time for many seeds.
#pragma once

#include <string>
#include <vector>

#include "harness/console.h"
#include "harness/shrink/candidates.h"
#include "harness/suite/executing/runner.h"
#include "results/assessment/tally.h"

namespace assay {

// A spec and what its runs showed.
struct Reproduction {
  TestSpec spec;
  int64_t faults = 0;  // the most that one run injected
  FailureTally tally;
  Nanos length = {};  // of the load, if faults have extended it

  bool is_exact() const { return spec.backend == BackendKind::kSim; }
  bool is_confirmed() const {
    return tally.runs >= (is_exact() ? 1 : 4) && 2 * tally.same >= tally.runs;
  }
};

struct ShrinkOptions {
  Reproduction original;
  bool changes_backend = false;  // then the original spec is itself a candidate
  std::string fingerprint;
  std::vector<SuspectEpisode> suspects;
  Nanos time_limit = seconds(120);  // on the executor's clock; runs that have begun may finish
  Jobs jobs;
};

struct ShrinkResult {
  Reproduction best;  // counts only confirmation runs
  FailureTally all;
};

// Returns the best spec so far when interrupted. An error means that a run could not be started.
Result<ShrinkResult> shrink_failure(const ShrinkOptions& options, Executor& executor,
                                    Console& console);

// "1 fault (partition), 3 nodes, 5 clients, 2 s"
std::string reproduction_size(const Reproduction& reproduction);

}  // namespace assay
