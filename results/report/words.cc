#include "results/report/words.h"

#include "checkers/api/calls.h"
#include "checkers/history/txn_steps.h"
#include "checkers/base/unused_members.h"
#include "results/report/markup.h"

namespace assay::report {

std::string value_text(const Value& value, size_t max) {
  // Of a call such as {"op":"put","key":"a"}, the start of the JSON would say nothing.
  if (value.is_object() && value["op"].is_string()) {
    std::string call(value["op"].as_text());
    for (const auto& [name, member] : value.as_object())
      if (name.text() != "op") call += " " + std::string(name.text()) + "=" + api::abridged(member);
    return shortened(call, max);
  }
  const bool bare = value.is_string() && !value.as_text().empty();
  return shortened(bare ? std::string(value.as_text()) : telling_json(value, max), max);
}

static std::string steps_text(const Operation& operation, size_t value_max,
                              const std::optional<ListDivergence>& divergence) {
  const bool ok = operation.type() == OpType::kOk && is_list_of_steps(operation.result());
  const Value steps = ok ? operation.result() : operation.argument();
  const auto name = [&](const Value& key) {
    return key.is_string() ? shortened(key.as_text(), value_max) : value_text(key, value_max);
  };
  constexpr size_t kStepsMax = 8, kElementsMax = 3;
  std::string out;
  for (size_t i = 0; i < steps.as_array().size(); ++i) {
    if (i == kStepsMax) return out + ", …";
    const Value& step = steps.as_array()[i];
    const Value& value = step.as_array()[2];
    out += (i == 0 ? "" : ", ") + name(step.as_array()[0]) + " " + name(step.as_array()[1]);
    if (step_kind(step) == StepKind::kRead && !ok) continue;
    if (divergence && step.as_array()[1] == divergence->key && value.is_array() &&
        value.as_array().size() > divergence->index) {
      out += " " + marked_list_text(value.as_array(), divergence->index);
    } else if (!value.is_array() || value.as_array().size() <= kElementsMax) {
      out += " " + value_text(value, value_max);
    } else {  // the newest elements of a list matter most
      const Value::Array& list = value.as_array();
      out += " […," + value_text(Value::array({list.end() - kElementsMax, list.end()}), value_max).substr(1);
    }
  }
  return out;
}

std::string via_text(const Operation& operation) {
  std::string text;
  for (const char* member : {"shard", "served_by"})
    if (const Value name = operation.return_extra()[member]; name.is_string())
      text += " via " + shortened(name.as_text(), 40);
  return text;
}

bool is_transaction(const Operation& operation) {
  return (is_multi_step(operation.f()) || (operation.f() == f::txn && operation.invoke_extra()["guards"].is_null())) &&
         is_list_of_steps(operation.argument());
}

std::string operation_text(const Operation& operation, size_t value_max,
                           const std::optional<ListDivergence>& divergence) {
  if (is_transaction(operation)) return "txn " + steps_text(operation, value_max, divergence);
  const std::string_view f = operation.f().text();
  std::string out(f);
  const Value argument = operation.argument();
  const bool ok = operation.type() == OpType::kOk;
  if (f == "cas" && argument.is_array() && argument.as_array().size() == 2) {
    return out + " " + value_text(argument.as_array()[0], value_max) + " → " +
           value_text(argument.as_array()[1], value_max);
  }
  if (!argument.is_null()) out += " " + value_text(argument, value_max);
  // A completion that repeats its argument (a write) says nothing new.
  const Value result = operation.result();
  if (ok && (f == "read" || (!result.is_null() && !(result == argument)))) {
    out += " → " + value_text(result, value_max);
  }
  return out;
}

std::string outcome_text(const Operation& operation) {
  std::string out(to_string(operation.type()));
  if (operation.return_position() == kOpen) return out + " (never returned)";
  if (!operation.error_class().empty()) {
    out += " (" + std::string(operation.error_class().text()) + ")";
  }
  return out;
}

bool is_open(const Operation& operation) { return operation.type() == OpType::kInfo; }

bool has_times(const History& history) {
  if (history.size() == 0) return true;
  return history[0].invoke_time() >= Nanos{0} && history.end_time() >= milliseconds(1);
}

std::string point_text(Nanos time, int decimals) {
  return fixed(to_seconds(time), decimals) + " s";
}

}  // namespace assay::report
