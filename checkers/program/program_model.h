// The `step` of a workload program as a Model. Unlike other models it caches, so only one thread
// may use it.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <unordered_map>

#include "checkers/checker.h"
#include "checkers/model.h"
#include "checkers/program/workload_program.h"

namespace assay {

// A state here is the set of the program's states that the results so far allow.
class ProgramModel final : ModelOf<Value::Array> {
 public:
  // `description` is the program's answer to "describe". The history names the observers.
  ProgramModel(WorkloadProgram& program, const Value& description, const History& history);

  // Unknown if the program fails.
  Verdict check(const History& history, const Budget& budget);
  // Repeats up to `count` questions. The program fails if an answer differs.
  void confirm_answers(size_t count) const;

 private:
  struct Question {
    Value state, value;
    Symbol f;
    friend bool operator==(const Question&, const Question&) = default;
  };
  struct QuestionHash {
    size_t operator()(const Question& question) const;
  };
  struct Outcome {
    Value state;
    std::optional<Value> result;  // none: any
    friend bool operator==(const Outcome&, const Outcome&) = default;
  };
  // Thrown through the search, which has no other way to be abandoned.
  enum class Abandon : uint8_t { kFailed, kOutOfMemory, kOutOfTime, kBranches };

  std::string_view name() const override { return "workload program"; }
  std::vector<ModelCall> calls() const override { return {}; }
  CallRole role(const HistoryHeader& header, const Operation& operation,
                ModelOp& op) const override;
  CallEffect effect(const ModelOp& op) const override;
  bool tells(const ModelOp&) const override { return true; }
  Value::Array initial(const ModelPart&) const override { return {initial_}; }
  std::optional<Value::Array> step(const Value::Array& states, const ModelOp& op) const override;
  std::string describe(const Value::Array& states) const override;

  Result<std::vector<Outcome>> ask(const Question& question) const;
  const std::vector<Outcome>& outcomes_of(const Question& question) const;
  void name_allowed_results(const History& history, Witness& witness) const;

  WorkloadProgram& program_;
  const Value initial_;
  std::set<Symbol> observers_;
  // The search is faster for observers, but takes them to leave the state as it is, and drops them
  // if reads are stale. Among several states an observer rules some out.
  bool searches_observers_;
  Budget budget_;
  mutable bool explains_ = false;  // the verdict is known
  mutable std::unordered_map<Question, std::vector<Outcome>, QuestionHash> cache_;
  mutable uint64_t cache_bytes_ = 0;
};

}  // namespace assay
