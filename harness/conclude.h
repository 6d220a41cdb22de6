// Verdict -> files and words: the last arrow of a run.
#pragma once

#include <optional>

#include "checkers/foreign/checking.h"
#include "harness/console.h"
#include "harness/exit_code.h"
#include "harness/plan/plan.h"
#include "harness/run/live_run.h"
#include "results/files/run_info.h"

namespace assay {

inline constexpr const char* kSpaceTimeFile = "space-time.svg";  // in the folder of a traced run

struct Judged {
  std::optional<Checked> checked;  // none: the history could not be read
  Verdict verdict;
  std::string failure;  // of the harness; empty: none
};

// A verdict that says nothing about the store, for this reason.
Verdict undecided(std::string reason);

// The verdict of a run whose harness failed: its proven violations, and otherwise undecided. The
// checkers themselves discount what the failure may have caused (checkers/cluster/harness_failure.h).
Verdict proven_despite_failure(const Judged& judged, const Recorded& recorded);

// Writes verdict.json, then the renderings and the index, prints the result, and gives the exit
// code. What cannot be written is said, and makes the run 255. `more` is added to the JSON. With
// `json`, that goes there instead of to standard output, and the nodes' data stay.
ExitCode conclude(const Plan& plan, const RunFolder& folder, const Recorded& recorded,
                  Judged judged, RunInfo info, Console& console, const Value::Object& more = {},
                  std::string* json = nullptr);

// The nodes' data are for finding out what went wrong.
void keep_or_remove_data(const Plan& plan, const RunFolder& folder, bool wanted, Console& console);

}  // namespace assay
