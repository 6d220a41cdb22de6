// A series repeats one spec (`run --seeds`, `rerun --times`) and counts the verdicts.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "harness/console.h"
#include "harness/suite/executing/attempt.h"
#include "results/files/known_failures.h"

namespace assay {

struct SeriesOptions {
  size_t size = 0;
  std::function<TestCase(size_t index)> test_case;
  int jobs = 1;
  std::optional<RunOutcome> stop_on;
  // For the summary and stop_on. Each run applies them to its own exit code.
  KnownFailures known_failures;
};

struct SeriesResult {
  ExitCode worst = kExitValid;
  int finished = 0;
  std::map<std::string, int> verdicts;
};

// Prints a line per run and a summary. Each run gets one attempt: retries would skew the counts.
SeriesResult run_series(const SeriesOptions& options, Console& console);

}  // namespace assay
