// The suite runner behind certify, calibrate, experiment, `run --seeds` and `rerun --times`.
//
// The retry policy:
// - Invalid and blocked are final, except for a control or known failure that lacks evidence.
// - A harness failure is final, so that a retry cannot hide it, and a full disk ends the suite.
// - After the loss of a host, the suite waits for it and runs the case again.
// - Undecided safety is rechecked with a larger budget; the history is never replaced.
// - With insufficient evidence it runs again, and attempt N runs N times as long.
#pragma once

#include <functional>
#include <optional>

#include "harness/console.h"
#include "harness/suite/executing/executor.h"
#include "harness/suite/executing/schedule.h"

namespace assay {

enum class SuiteControl {
  kContinue,
  kDrain,  // start nothing more, but let running attempts finish
  kAbort,  // stop running attempts as well
};

// True for a vacuous run, and for one whose progress could not be checked.
bool is_inconclusive(const RunAttempt& attempt);

Nanos least_duration(const TestSpec& spec);  // in real time

// How many test cases run at once.
struct Jobs {
  Jobs(int count = 1) : most(count) {}  // exactly so many
  // As many as the machine has room for. A simulation never waits, so it gets one per core.
  static Jobs automatic(BackendKind backend, double per_core_max);
  std::string text() const;  // "up to 6 at a time, as the machine's load allows"

  int most;
  bool by_load = false;
};

struct SuiteOptions {
  size_t size = 0;
  // Called when a test case is due, so it may depend on the results so far.
  std::function<TestCase(size_t index)> test_case;
  // Receives every attempt, including those that are retried or interrupted.
  std::function<SuiteControl(const RunAttempt&)> on_attempt;
  // Whether another attempt is wanted. The retry policy has the last word.
  std::function<bool(const RunAttempt&)> lacks_evidence = is_inconclusive;
  // Whether all of its violations are known failures.
  std::function<bool(const RunAttempt&)> is_known;
  // Whether a harness failure is tried once more, as it is if there may be several attempts.
  std::function<bool(const RunAttempt&)> repeats_failure = [](const RunAttempt&) { return true; };
  std::function<void()> on_wait = [] {};                     // several times a second
  std::function<bool()> runs_singly = [] { return false; };  // for now
  // When resuming: a test case's last attempt. After a harness failure the case runs again.
  std::function<std::optional<RunAttempt>(size_t index)> previous;
  std::string label;  // "round 2/4": begins each progress line
  Jobs jobs;
  // Its owner may add test cases as results come. Null: `size` of them start by index.
  Schedule* schedule = nullptr;
  int attempts_max = 3;
  // On the executor's clock. A test case that would end later is not started.
  Nanos deadline = kNever;
  Nanos limit = kNever;          // then the running attempts are stopped
  bool waits_for_hosts = false;  // they are known to have worked
};

enum class SuiteEnd { kCompleted, kOutOfTime, kStopped, kInterrupted, kLostHost };

// Prints a progress line per attempt, and during long waits. An error means that a run could not be
// started.
Result<SuiteEnd> run_suite(const SuiteOptions& options, Executor& executor, Console& console);

}  // namespace assay
