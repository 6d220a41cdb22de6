// Runs test cases side by side, for certify, calibrate, compare, shrink, experiment and series.
//
// Its owner decides what runs, and what runs again. The runner only sees each run to its end:
// - Undecided safety is rechecked with a larger budget; the history is never replaced.
// - After the loss of a host, it waits for the host and runs the case again.
// - A full disk ends the suite.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "harness/console.h"
#include "harness/suite/executing/executor.h"

namespace assay {

enum class SuiteControl {
  kContinue,
  kDrain,  // start nothing more, but let running attempts finish
  kAbort,  // stop running attempts as well
};

// True for a vacuous run, and for one whose progress could not be checked.
bool is_inconclusive(const RunAttempt& attempt);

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
  size_t size = SIZE_MAX;  // if it is known
  // Called when there is room, with the number of those that have begun. Nothing: none for now, and
  // the suite ends once none runs.
  std::function<std::optional<TestCase>(size_t index)> test_case;
  // Receives every attempt, including those that are interrupted.
  std::function<SuiteControl(const RunAttempt&)> on_attempt;
  std::function<void()> on_wait = [] {};                     // several times a second
  std::function<bool()> runs_singly = [] { return false; };  // for now
  // When resuming: an attempt whose history is to be checked again in place of a run.
  std::function<std::optional<RunAttempt>(size_t index)> unchecked;
  // Whether a negative control has violated what it must.
  std::function<bool(const RunAttempt&)> is_detected = [](const RunAttempt&) { return true; };
  std::function<std::string()> progress;  // begins each line; without it, "3/8, 1:30 left"
  Jobs jobs;
  // On the executor's clock. A test case that would end later is not started.
  Nanos deadline = kNever;
  Nanos limit = kNever;          // then the running attempts are stopped
  bool waits_for_hosts = false;  // they are known to have worked
};

enum class SuiteEnd { kCompleted, kOutOfTime, kStopped, kInterrupted, kLostHost };

std::string time_left_text(Nanos time);  // ", 1:30 left"; empty if there is none

// Prints a progress line per attempt, and during long waits. An error means that a run could not be
// started.
Result<SuiteEnd> run_suite(const SuiteOptions& options, Executor& executor, Console& console);

}  // namespace assay
