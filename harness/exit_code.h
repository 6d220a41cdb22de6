// The exit codes, the same for every command (`assay explain exit-codes`).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "results/assessment/status.h"

namespace assay {

enum ExitCode : int {
  kExitValid = 0,
  kExitInvalid = 1,
  kExitUnknown = 2,
  kExitBlocked = 3,
  kExitVacuous = 4,
  kExitUnexpected = 5,
  kExitInterrupted = 130,
  kExitBadInput = 254,
  kExitHarness = 255,
};

ExitCode exit_code(Word word);
ExitCode exit_code(Status status);
ExitCode exit_code(const Error& error);

// What `--expect` makes of a verdict: 0 when every expectation holds, 5 when one does not; an
// undecided run (unknown, vacuous) stays undecided. `expect` maps a path in the verdict tree ("" is
// the run) to a word. `mismatch` gets a sentence when the answer is 5.
ExitCode expected_exit_code(const Verdict& verdict,
                            const std::vector<std::pair<std::string, std::string>>& expect,
                            std::string* mismatch);

// 4 instead of 0 for a run with facts that no check covered. What a soak did not get to is none.
ExitCode with_unchecked_facts(ExitCode code, const Verdict& verdict);

// 5 for a missed `--require`, unless the code reports a violation or a run that did not finish.
ExitCode with_requirements(ExitCode code, bool met);

// Of several runs the worst, in the order 1, 5, 255, 130, 3, 2, 4, 0 (254 ends them at once).
ExitCode worse(ExitCode a, ExitCode b);

// "valid", …, "failed", "interrupted": for tables.
std::string_view word_of(ExitCode code);

}  // namespace assay
