// Plays experiments, tells how each came out against what is expected, and draws the figures.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/console.h"
#include "harness/experiment/experiment.h"

namespace assay {

struct PlayOptions {
  uint64_t seed = 0;
  int jobs = 1;
  std::string out = "results/experiments";  // a folder of this play is made below
  std::string bin_dir;
  std::optional<BackendKind> backend;
  bool fail_fast = false;  // stop at the first run that is not as expected
};

// A line per run as it ends, then a table: experiment, run, expected, seen, clause, time, witness.
// Inconclusive runs are retried as harness/suite/executing/runner.h describes, and every attempt is listed.
// Exit 0: everything that can be run came out as expected; 5: something did not; 255, 130.
ExitCode play_experiments(const std::vector<const Experiment*>& experiments,
                          const PlayOptions& options, Console& console);

}  // namespace assay
