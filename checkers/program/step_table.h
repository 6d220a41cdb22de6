// What a program has answered about its model. Questions are collected, and asked together when one
// of the answers is needed. Functions throw Abandon, after which the table is of no use.
#pragma once

#include <map>
#include <unordered_map>

#include "checkers/models/model_states.h"
#include "checkers/program/step_source.h"

namespace assay::own_workload {

// A StateId is one of the program's states, or a set of them that the results so far allow.
class StepTable {
 public:
  static constexpr StateId kFirstSet = 1U << 31;

  StepTable(WorkloadProgram& program, uint64_t memory_bytes);

  WorkloadProgram& program() const { return program_; }
  uint32_t number_of(ProgramCall call);
  const std::vector<ProgramCall>& calls() const { return calls_; }
  void send_new_calls() { source_->send_new_calls(); }
  size_t size() const { return answers_.size(); }
  // Some successful call did not fit some state, so the model does not accept everything.
  bool has_rejection() const { return has_rejection_; }

  void announce(StateId state, uint32_t call);
  StateId step(StateId state, uint32_t call);
  // Asks even what is known, and remembers nothing.
  std::vector<StateId> ask(std::span<const StepQuestion> questions);
  std::vector<StateId> members_of(StateId state) const;
  ShownStep show(StateId state, std::optional<uint32_t> call = {});

  // Repeats up to `count` questions that have not been repeated, the newest first.
  void confirm_answers(size_t count);
  [[noreturn]] void blame_two_answers(StepQuestion question);

 private:
  void ask_announced();
  StateId read_answer(const Value& answer, StepQuestion question);
  StateId set_of(std::vector<StateId> members);

  WorkloadProgram& program_;
  const uint64_t memory_bytes_;
  std::vector<ProgramCall> calls_;
  std::unordered_map<std::string, uint32_t> call_numbers_;
  const std::unique_ptr<StepSource> source_;
  std::unordered_map<uint64_t, StateId> answers_;
  std::vector<StepQuestion> announced_, unconfirmed_;
  std::vector<std::vector<StateId>> sets_;
  std::map<std::vector<StateId>, StateId> set_ids_;
  uint64_t set_bytes_ = 0;
  bool has_rejection_ = false;
};

}  // namespace assay::own_workload
