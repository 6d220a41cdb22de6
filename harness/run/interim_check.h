// Checks a history while its cluster lives, to decide how the run goes on. On the Loop's thread,
// except for the check itself.
#pragma once

#include <atomic>
#include <thread>

#include "checkers/foreign/checking.h"
#include "results/assessment/findings.h"
#include "results/files/known_failures.h"
#include "targets/api/target.h"

namespace assay {

// The failures that a run goes on past.
struct Tolerance {
  KnownFailures known;
  std::string test_case;

  bool covers(const Verdict& run) const;  // all of its violations
  bool is_empty() const;
  // Of an unfinished history: the findings that no entry can excuse, however the run goes on.
  std::vector<RunFinding> surely_new(const Checked& prefix) const;
};

class InterimCheck {
 public:
  // The simulator's time stands still during a check.
  InterimCheck(Loop& loop, bool is_simulated) : loop_(loop), is_simulated_(is_simulated) {}
  ~InterimCheck();  // ends the check, whose `done` then never runs

  // One at a time, of a history that has been flushed.
  void begin(const std::string& path, const Conventions& conventions,
             std::function<void(const Result<Checked>&)> done);

 private:
  Loop& loop_;
  const bool is_simulated_;
  const std::shared_ptr<std::atomic<bool>> abandoned_ = std::make_shared<std::atomic<bool>>();
  std::thread thread_;
};

}  // namespace assay
