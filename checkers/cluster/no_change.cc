#include "checkers/cluster/no_change.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/history/api_call.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/txn_steps.h"
#include "checkers/history/vocabulary.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/models/registry.h"

namespace assay {
namespace {

bool only_observes(const Operation& operation) {
  static const std::set<Symbol> observers = [] {
    std::set<Symbol> names = {f::watch, f::list, f::compact, f::api_read, f::log_poll, f::dequeue};
    for (const Model* model : all_models())
      for (const ModelCall& call : model->calls())
        if (call.effect == CallEffect::kObserves) names.emplace(call.f);
    return names;
  }();
  if (const auto declared = declares_change(operation.invoke_extra())) return !*declared;
  if (observers.contains(operation.f())) return true;
  const Value argument = operation.argument();
  return is_list_of_steps(argument) && !has_write_step(argument);
}

bool is_empty_state(const Value& value) {
  return value.is_null() || value == Value("") || (value.is_array() && value.as_array().empty());
}

bool removes_from_empty_state(const History& history, const Operation& operation) {
  static const Symbol remove("remove");
  return (operation.f() == f::delete_ || operation.f() == remove) &&
         is_empty_state(history.header().initial_of(operation.key()));
}

// Tells whether the values that reads return differ from the initial state.
class ChangeDetector {
 public:
  explicit ChangeDetector(const History& history)
      : header_(history.header()),
        counts_(invariant_model_of(history) == InvariantModel::kCounter ||
                invariant_model_of(history) == InvariantModel::kEventualCounter),
        banks_(invariant_model_of(history) == InvariantModel::kBank) {}

  bool shows_change(const Operation& read) {
    const Value result = read.result();
    if (!is_list_of_steps(read.argument()) || !is_list_of_steps(result))
      return differs(read.key(), result);
    return std::ranges::any_of(result.as_array(), [&](const Value& step) {
      const Value& key = step.as_array()[1];
      return differs(key.is_string() ? key.as_symbol() : Symbol(key.to_json()), step.as_array()[2]);
    });
  }

 private:
  bool differs(Symbol key, const Value& found) {
    // A bank's history need not state the opening balances.
    if (found.is_object() && banks_)
      return first_objects_.try_emplace(key, found).first->second != found;
    const Value initial = header_.initial_of(key);
    if (!is_empty_state(initial)) return found != initial;
    return !is_empty_state(found) && !(counts_ && found == Value(0));
  }

  const HistoryHeader& header_;
  const bool counts_;  // a counter starts at 0
  const bool banks_;
  std::map<Symbol, Value> first_objects_;
};

}  // namespace

bool no_change_took_effect(const History& history) {
  bool failed = false;
  bool indeterminate = false;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation operation = history[id];
    if (only_observes(operation)) continue;
    if (operation.type() == OpType::kOk && !removes_from_empty_state(history, operation))
      return false;
    failed |= operation.type() == OpType::kFail;
    indeterminate |= operation.type() == OpType::kInfo;
  }
  if (!indeterminate) return failed;
  ChangeDetector detector(history);
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation operation = history[id];
    if (operation.type() == OpType::kOk && only_observes(operation) &&
        detector.shows_change(operation))
      return false;
  }
  return true;
}

}  // namespace assay
