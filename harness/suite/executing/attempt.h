// Test cases and the results of running them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/checker.h"
#include "harness/exit_code.h"
#include "harness/plan/spec.h"
#include "results/assessment/evidence.h"
#include "results/files/known_failures.h"

namespace assay {

struct TestCase {
  std::string id;  // unique in its suite
  TestSpec spec;
  // The arguments of `assay run` that yield the spec. Empty: the executor writes a spec file.
  std::vector<std::string> arguments;
  bool negative_control = false;  // the store is broken on purpose
  KnownFailures known;            // the run goes on past these
  int attempt = 1;
};

Nanos least_duration(const TestSpec& spec);  // in real time
// For another try: the load, and the faults that it waits for, so many times as long.
void lengthen(TestSpec& spec, int factor);

enum class RunOutcome { kValid, kVacuous, kUnknown, kBlocked, kInvalid, kFailed, kInterrupted };

inline bool is_violation(RunOutcome outcome) {
  return outcome == RunOutcome::kInvalid || outcome == RunOutcome::kBlocked;
}
ExitCode exit_code(RunOutcome outcome);
// The inverse of RunAttempt::word(), for stored results.
std::optional<RunOutcome> parse_outcome(std::string_view word);

// One run of a test case.
struct RunAttempt {
  size_t test_case = 0;  // index in the suite
  int number = 1;
  ExitCode code = kExitHarness;  // as `assay run` exits, so it reflects --expect
  std::string reason;            // for the verdict, or why there is none
  std::string run_folder;        // absolute; empty if the run created none
  Value printed;                 // the output of `assay run --json`
  std::optional<Verdict> verdict;
  bool rechecked = false;  // the history was checked again with a larger budget
  Nanos took;
  Nanos cpu;  // of all its processes on this machine; zero if that is unknown

  RunOutcome outcome() const;
  RunEvidence evidence() const;  // named after its folder
  std::string lost_host() const { return std::string(printed.text_or("lost_host", "")); }
  std::string word() const;     // "valid", ..., "failed", "interrupted"
  std::string witness() const;  // the first line of the witness, or else the reason
};

// Nothing if the folder has no readable verdict.
std::optional<Verdict> stored_verdict(const std::string& run_folder);

}  // namespace assay
