// A user's workload program, which answers the requests in docs/own-workloads.md. Not thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/error.h"
#include "checkers/history/value.h"

namespace assay {

class WorkloadProgram {
 public:
  virtual ~WorkloadProgram() = default;

  // After a failure, every request returns that failure.
  Result<Value> ask(std::string_view request, Value::Object members = {});
  // Records a mistake of the program, unless it has failed before.
  Error fail(const std::string& why);
  Error fail_with_answer(std::string_view expected, const Value& found);
  // A harness failure, which voids whatever verdict was reached with its answers.
  const std::optional<Error>& failure() const { return failure_; }
  void forget_failure() { failure_.reset(); }

 private:
  // After an error, the next request starts the program again.
  virtual Result<Value> exchange(const Value& request) = 0;

  std::optional<Error> failure_;
};

}  // namespace assay
