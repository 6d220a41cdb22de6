#include "checkers/program/program_model.h"

#include "checkers/base/unused_members.h"
#include "checkers/claims/claimed.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/vocabulary.h"

namespace assay::own_workload {
namespace {

class ProgramStates final : public ModelStates {
 public:
  ProgramStates(StepTable& table, Observers mode) : table_(table), mode_(mode) {}

  StateId initial(const ModelPart&) override { return 0; }
  StateId step(StateId state, const ModelOp& op) override {
    const uint32_t call = ProgramModel::call_of(op);
    const StateId next = table_.step(state, call);
    if (mode_ == Observers::kKeepState && table_.calls()[call].observes && next != state &&
        next != kNoState)
      throw Abandon::kObserverChanges;
    return next;
  }
  bool steps_in_batches() const override { return true; }
  void announce(StateId state, const ModelOp& op) override {
    table_.announce(state, ProgramModel::call_of(op));
  }
  bool lost(StateId, const ModelOp&) const override { return false; }
  std::string describe(StateId state) const override { return table_.show(state).state; }

  // The states outlive a search, and the table and the program have memory limits of their own.
  size_t size() const override { return 0; }
  size_t bytes() const override { return 0; }
  void keep(const std::vector<StateId>&) override {
    ASSAY_CHECK(false, "a search cannot renumber the states of a program");
  }

 private:
  StepTable& table_;
  const Observers mode_;
};

}  // namespace

std::set<Symbol> observers_of(const History& history, const ProgramTraits& traits) {
  std::set<Symbol> names = traits.observers;
  for (size_t id = 0; id < history.size(); ++id)
    if (declares_change(history[id].invoke_extra()) == false) names.insert(history[id].f());
  return names;
}

bool is_final(const Operation& operation) {
  return phase_of(operation) == "final" || operation.invoke_extra().bool_or("final?", false) ||
         operation.return_extra().bool_or("final?", false);
}

Value whole_call(const Operation& operation) {
  static const Symbol kF("f"), kValue("value"), kKey("key"), kProcess("process"), kResult("result");
  Value::Object members{{kF, operation.f()},
                        {kValue, operation.argument()},
                        {kKey, operation.key()},
                        {kProcess, operation.process().id}};
  if (operation.type() == OpType::kOk) members.emplace_back(kResult, operation.result());
  return Value::object(std::move(members));
}

uint32_t ProgramModel::call_of(const Operation& operation) const {
  ProgramCall call{.f = operation.f(),
                   .value = operation.argument(),
                   .observes = observers_.contains(operation.f())};
  Value(call.f).append_json(call.json += R"({"f":)");
  call.value.append_json(call.json += R"(,"value":)");
  if (operation.type() == OpType::kOk)
    call.result.emplace(operation.result()).append_json(call.json += R"(,"result":)");
  // Without these, more calls are equal, which makes the search faster.
  if (table_.program().traits().sees_results) {
    append_json_string(call.json += R"(,"key":)", operation.key().text());
    Value(operation.process().id).append_json(call.json += R"(,"process":)");
  }
  call.json += '}';
  return table_.number_of(std::move(call));
}

// In a prefix of the history, a call that succeeds later is optional but keeps its result, because
// a model may be unprepared for unknown outcomes.
CallRole ProgramModel::role(const HistoryHeader& header, const Operation& operation,
                            ModelOp& op) const {
  if (op.type == OpType::kFail) return CallRole::kLeftOut;
  if (observers_.contains(op.f) && (operation.type() != OpType::kOk ||
                                    (mode_ != Observers::kKeepState &&
                                     !claimed::linearizable_reads(header) && !is_final(operation))))
    return CallRole::kLeftOut;
  const CallRole role = op.type == OpType::kOk ? CallRole::kMust : CallRole::kMay;
  op = {.f = op.f, .argument = int64_t{call_of(operation)}};
  return role;
}

CallEffect ProgramModel::effect(const ModelOp& op) const {
  return mode_ == Observers::kKeepState && observers_.contains(op.f) ? CallEffect::kObserves
                                                                     : CallEffect::kChanges;
}

std::string ProgramModel::did(const Operation& operation) const {
  constexpr size_t kShown = 100;
  if (WorkloadProgram& program = table_.program();
      program.traits().words_calls && !program.failure()) {
    const auto answer =
        program.ask("word", {{Symbol("calls"), Value::array({whole_call(operation)})}});
    if (answer && (*answer)["text"].is_string())
      return "did " + std::string((*answer)["text"].as_text());
    program.forget_failure();  // a description decides nothing
  }
  std::string text = "invoked " + std::string(operation.f().text());
  if (!operation.argument().is_null()) text += " " + telling_json(operation.argument(), kShown);
  if (operation.type() == OpType::kOk)
    text += " and received " + telling_json(operation.result(), kShown);
  return text;
}

std::unique_ptr<ModelStates> ProgramModel::states() const {
  return std::make_unique<ProgramStates>(table_, mode_);
}

}  // namespace assay::own_workload
