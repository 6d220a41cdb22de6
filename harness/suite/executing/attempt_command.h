// The `assay` command behind an attempt, and what its exit means. Shared by all executors.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/executing/attempt.h"
#include "harness/suite/executing/captured_process.h"

namespace assay {

inline constexpr const char* kThisProgram = "/proc/self/exe";

struct AttemptCommand {
  std::vector<std::string> arguments;  // after the program's name
  TestCase test_case;
  RunAttempt attempt;

  // A test case without arguments gets its spec file and run folder below `folder`.
  static Result<AttemptCommand> run(const TestCase& test_case, const RunAttempt& attempt,
                                    const std::string& folder);
  static AttemptCommand recheck(const TestCase& test_case, const RunAttempt& attempt);

  bool is_recheck() const { return attempt.verdict.has_value(); }
  // The attempt with its result, except for `took`. `stopped`: the command was asked to stop.
  RunAttempt result(const CapturedProcess::Exit& exit, bool stopped) const;
};

}  // namespace assay
