// The model of a workload program, as the search sees it. Unlike other models it has a cache, so
// only one thread may use it.
#pragma once

#include <set>

#include "checkers/model.h"
#include "checkers/program/step_table.h"

namespace assay::own_workload {

// The search is faster for observers, but takes them to leave the state as it is. They do not if
// they rule out some of several states, or if the model learns from them.
enum class Observers : uint8_t { kKeepState, kMayChangeState };

// Those that the program names, and those that the history does.
std::set<Symbol> observers_of(const History& history, const ProgramTraits& traits);
// It belongs to the reads after the last fault, by Assay's mark or Jepsen's.
bool is_final(const Operation& operation);

// As the protocol has it for a model that sees results.
Value whole_call(const Operation& operation);

class ProgramModel final : public Model {
 public:
  // Both references must outlive it.
  ProgramModel(StepTable& table, const std::set<Symbol>& observers, Observers mode)
      : table_(table), observers_(observers), mode_(mode) {}

  StepTable& table() const { return table_; }
  // role() replaces the argument by the call's number in the table.
  static uint32_t call_of(const ModelOp& op) { return static_cast<uint32_t>(op.argument.as_int()); }
  uint32_t call_of(const Operation& operation) const;

  std::string_view name() const override { return "workload program"; }
  std::vector<ModelCall> calls() const override { return {}; }
  CallRole role(const HistoryHeader& header, const Operation& operation,
                ModelOp& op) const override;
  CallEffect effect(const ModelOp& op) const override;
  std::string did(const Operation& operation) const override;
  std::unique_ptr<ModelStates> states() const override;

 private:
  StepTable& table_;
  const std::set<Symbol>& observers_;
  const Observers mode_;
};

}  // namespace assay::own_workload
