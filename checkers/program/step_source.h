// The steps of a program's model, with states and calls as numbers. State 0 is the initial one.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/program/workload_program.h"

namespace assay::own_workload {

// Thrown through the search, which has no other way to be abandoned.
enum class Abandon : uint8_t {
  kFailed,            // the program's failure() says why
  kNotDeterministic,  // likewise, and none of its answers counts
  kOutOfMemory,
  kObserverChanges,  // so observers must be searched as changes are
  kStatesDiffer,     // the program has taken different states for equal, and will not do so again
};

struct ProgramCall {
  Symbol f;
  Value value;
  std::optional<Value> result;  // none: the outcome is unknown
  bool observes = false;
  std::string json;  // as the protocol has it
};

struct StepQuestion {
  uint32_t state = 0;
  uint32_t call = 0;
};

struct ShownStep {
  std::string state;
  std::vector<std::string> results;  // that the model would have accepted, as far as it says
  friend bool operator==(const ShownStep&, const ShownStep&) = default;
};

// Its functions throw Abandon.
class StepSource {
 public:
  // `calls` may grow at any time. The program forgets what it knew from an earlier source.
  static std::unique_ptr<StepSource> of(WorkloadProgram& program,
                                        const std::vector<ProgramCall>& calls);
  virtual ~StepSource() = default;

  // For each question: the next state, -1 for none, or an array of states.
  virtual Value::Array steps(std::span<const StepQuestion> questions) = 0;
  virtual ShownStep show(uint32_t state, std::optional<uint32_t> call) = 0;
  virtual void send_new_calls() {}
  virtual uint64_t bytes() const { return 0; }  // of states in Assay's memory
};

template <typename T>
T answer_or_abandon(Result<T> answer) {
  if (!answer) throw answer.error().over_memory_limit ? Abandon::kOutOfMemory : Abandon::kFailed;
  return std::move(*answer);
}

[[noreturn]] void reject_answer(WorkloadProgram& program, std::string_view expected,
                                const Value& found);

}  // namespace assay::own_workload
