// What the direct checks share. Private to this folder.
#pragma once

#include "checkers/linearizable/direct/direct.h"
#include "checkers/linearizable/register/judge.h"

namespace assay::linearizable {

// The operations of a part that may have had an effect or observed one, in order of invocation.
// The checks fill in `value` and `next`, so that each operation acts on one register whose values
// number the states of the model.
struct DirectPart {
  const History& history;
  const ModelPart& part;
  const SearchOptions& options;
  KeyHistory
      key;  // reads and answered dequeues are Call::kRead, and all else starts as Call::kWrite

  Operation operation(size_t index) const { return history[key.ops[index].id]; }
  bool is_read(size_t index) const { return key.ops[index].f == Call::kRead; }
  // Makes the operation a change from one numbered state to the next. State 0 is the initial one.
  void set_change(size_t index, uint32_t to);
  // Indexes into key.ops, as the result of a violation that they prove.
  DirectResult refuted(const std::vector<size_t>& indexes, std::string cause) const;
  // Checks the register. If it is invalid, `conflict` receives the operations of each pair
  // (invoked too late, returned too early) whose real-time order contradicts the states.
  std::optional<DirectResult> check_register(std::vector<size_t>& conflict) const;
};

inline Scalar numbered_state(uint32_t number) { return {.kind = 1, .bits = number}; }

// For a message: the JSON of a value, shortened.
std::string brief_json(const Value& value);

std::optional<DirectResult> check_unique_adds(DirectPart& part);
std::optional<DirectResult> check_unique_appends(DirectPart& part);
std::optional<DirectResult> check_unique_transactions(DirectPart& part);
std::optional<DirectResult> check_unique_messages(DirectPart& part);

}  // namespace assay::linearizable
