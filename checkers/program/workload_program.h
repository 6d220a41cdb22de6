// A user's workload program, which answers the requests in docs/reference/protocol.md.
// Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "checkers/base/error.h"
#include "checkers/base/value.h"

namespace assay {

// The answer to "describe".
struct ProgramTraits {
  bool has_model = false;
  bool has_check = false;
  bool keeps_states = false;  // and gives out handles; otherwise states travel as JSON
  bool proposes_orders = false;
  bool sees_results = false;  // its model gets a call's result, process and key
  bool sees_earlier = false;  // it draws from a client's earlier results
  bool shares_keys = false;   // all keys have one state, unless it partitions them
  bool partitions = false;
  bool words_calls = false;
  Value initial;
  std::set<Symbol> observers;
};

class WorkloadProgram {
 public:
  enum class Effort : uint8_t { kSmall, kLarge };  // chooses the timeout

  virtual ~WorkloadProgram() = default;

  // The same program for another thread.
  virtual std::shared_ptr<WorkloadProgram> another() const = 0;
  // The end of what it has printed since the last call.
  virtual std::string take_output() = 0;
  // Beyond this, a request returns an error with `over_memory_limit`, which is no failure.
  virtual void limit_memory(uint64_t bytes) = 0;
  // Once this holds, it fails instead of waiting for an answer, and so does another() of it.
  virtual void give_up_when(const std::function<bool()>& /*is_late*/) {}

  // All false if it has failed.
  const ProgramTraits& traits();
  // After a failure, every request returns that failure.
  Result<Value> ask(std::string_view request, Value::Object members = {},
                    Effort effort = Effort::kSmall);
  // Sends `count` lines at once.
  Result<Value::Array> ask_lines(std::string_view lines, size_t count, Effort effort);

  // Records a mistake of the program, unless it has failed before.
  Error fail(const std::string& why);
  Error fail_with_answer(std::string_view expected, const Value& found);
  void adopt_failure_of(const WorkloadProgram& other);
  // A harness failure, which voids whatever verdict was reached with its answers.
  const std::optional<Error>& failure() const { return failure_; }
  void forget_failure() { failure_.reset(); }

 private:
  // After an error, the next request starts the program again.
  virtual Result<Value::Array> exchange(std::string_view lines, size_t count, Effort effort) = 0;

  std::optional<ProgramTraits> traits_;
  std::optional<Error> failure_;
};

}  // namespace assay
