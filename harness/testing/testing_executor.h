// An executor for tests: attempts finish in order, in virtual time, with scripted verdicts.
#pragma once

#include <deque>
#include <functional>

#include "harness/suite/executing/executor.h"

namespace assay {

class ScriptedExecutor : public Executor {
 public:
  // The verdict of a run or a recheck. Nothing: the harness fails.
  using Script = std::function<std::optional<Verdict>(const TestCase&, const RunAttempt&)>;
  explicit ScriptedExecutor(Script script) : script_(std::move(script)) {}

  Result<void> start(const TestCase& test_case, const RunAttempt& attempt) override {
    started.push_back(test_case);
    return enqueue(test_case, attempt);
  }
  Result<void> recheck(const TestCase& test_case, const RunAttempt& attempt) override {
    RunAttempt again = attempt;
    again.rechecked = true;
    return enqueue(test_case, again);
  }
  std::optional<RunAttempt> wait() override {
    RunAttempt attempt = running_.front();
    running_.pop_front();
    now_ += attempt.took;
    return attempt;
  }
  void cancel() override {
    for (RunAttempt& attempt : running_) attempt.code = kExitInterrupted;
  }
  bool interrupted() const override { return false; }
  Nanos now() const override { return now_; }

  Result<void> await_hosts(const TestCase&, Nanos) override { return hosts; }

  std::vector<TestCase> started;
  int losses = 0;  // so many of the next attempts lose a host
  Result<void> hosts;

 private:
  Result<void> enqueue(const TestCase& test_case, RunAttempt attempt) {
    const auto verdict = script_(test_case, attempt);
    attempt.verdict = verdict;
    attempt.code = verdict ? exit_code(verdict->word()) : kExitHarness;
    if (losses-- > 0) attempt.printed = Value::object({{Symbol("lost_host"), "n2"}});
    attempt.took = test_case.spec.time_limit;
    running_.push_back(std::move(attempt));
    return {};
  }

  Script script_;
  std::deque<RunAttempt> running_;
  Nanos now_;
};

}  // namespace assay
