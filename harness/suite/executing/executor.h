// Executor: where the attempts of a suite run. Single-threaded.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "harness/suite/executing/attempt.h"

namespace assay {

// The checker budget for a history that the run's own check left undecided: twice what that check
// had, and at least kRecheckBudget.
inline constexpr Nanos kRecheckBudget = seconds(600);
Nanos recheck_budget(const RunAttempt& attempt);

class Executor {
 public:
  virtual ~Executor() = default;
  // Starts a run. wait() returns `attempt` with the result filled in.
  virtual Result<void> start(const TestCase& test_case, const RunAttempt& attempt) = 0;
  // Starts checking a finished attempt again with recheck_budget(). wait() returns it updated.
  virtual Result<void> recheck(const TestCase& test_case, const RunAttempt& attempt) = 0;
  // Blocks until an attempt finishes. May return early with nothing, for example on a signal.
  virtual std::optional<RunAttempt> wait() = 0;
  // Asks all running attempts to stop. wait() still returns each of them.
  virtual void cancel() = 0;
  // Cancels the test cases that still wait for a machine. wait() returns them as interrupted.
  virtual void cancel_queued() {}
  // Blocks until the SSH hosts of the test case can take a run again.
  virtual Result<void> await_hosts(const TestCase&, Nanos /*patience*/) { return {}; }

  // Whether the machine can take one more attempt now, by its measured load.
  virtual bool has_room() const { return true; }
  virtual std::string limit() const { return ""; }  // as in Admission
  virtual bool interrupted() const = 0;             // by the user
  virtual Nanos now() const = 0;                    // since construction
};

// Runs each attempt in a child process of this program, so that runs cannot disturb each other.
// Test cases without arguments get their spec file and run folder below `folder`. Handles SIGINT
// and SIGTERM while it lives.
std::unique_ptr<Executor> make_process_executor(const std::string& folder);

}  // namespace assay
