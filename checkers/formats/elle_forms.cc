#include "checkers/formats/elle_forms.h"

#include <algorithm>

#include "checkers/history/history_io.h"
#include "checkers/history/txn_steps.h"

namespace assay {
namespace {

bool is_short_read(const Value& step) {
  return step_kind(step) == StepKind::kRead && step.as_array().size() == 2;
}

// With null as the value of each read for which `is_blank` holds.
Value with_blank_reads(const Value& steps, bool (*is_blank)(const Value&)) {
  Value::Array all = steps.as_array();
  for (Value& step : all)
    if (is_blank(step)) step = Value::array({step.as_array()[0], step.as_array()[1], nullptr});
  return Value::array(std::move(all));
}

}  // namespace

bool looks_like_steps(const Value& value) {
  return value.is_array() && !value.as_array().empty() &&
         std::ranges::all_of(value.as_array(), [](const Value& step) {
           return step_kind(step) && (step.as_array().size() == 3 || is_short_read(step));
         });
}

std::optional<std::string> ElleForms::complete(Op& op, bool has_process) {
  const auto is_pair = [](const Value& step) {
    return step.is_array() && step.as_array().size() == 2;
  };
  if (op.value.is_array() && !op.value.as_array().empty() && op.value.as_array()[0].is_array() &&
      std::ranges::any_of(op.value.as_array(), is_pair) && looks_like_steps(op.value))
    op.value = with_blank_reads(op.value, is_short_read);
  const bool is_invocation = op.type == OpType::kInvoke;
  if (!std::exchange(has_started_, true)) {
    lacks_processes_ = !has_process;
    lacks_invocations_ = !is_invocation && looks_like_steps(op.value);
  }
  if (has_process == lacks_processes_)
    return has_process ? "expected no process, as on the lines before, found one"
                       : "expected a process, as on the lines before, found none";
  if (lacks_invocations_) {
    if (is_invocation)
      return "expected only completions, because the first transaction has no invocation, found "
             "an invocation";
    op.f = f::txn;
  }
  if (!lacks_processes_) return std::nullopt;
  if (std::exchange(is_open_, is_invocation) && is_invocation)
    return "expected a process, because two transactions overlap, found none";
  op.process.id = is_invocation ? completed_ : completed_++;
  return std::nullopt;
}

Op ElleForms::invocation_of(const Op& completion) {
  Op op = completion;
  op.type = OpType::kInvoke;
  op.error.reset();
  if (looks_like_steps(op.value))
    op.value = with_blank_reads(
        op.value, [](const Value& step) { return step_kind(step) == StepKind::kRead; });
  return op;
}

const TxnSteps& ElleForms::invocation_of(const TxnSteps& completion) {
  invoked_ = completion;
  const auto null = static_cast<uint32_t>(invoked_.values.size());
  for (TxnStep& step : invoked_.steps) {
    if (step.kind != StepKind::kRead) continue;
    invoked_.values.emplace_back();
    step = {.key = step.key, .first = null, .count = 1};
  }
  return invoked_;
}

void ElleForms::describe(HistoryHeader& header) const {
  Value::Array unrecorded;
  if (lacks_invocations_) unrecorded.emplace_back("realtime");
  if (lacks_processes_) unrecorded.emplace_back("process");
  if (unrecorded.empty()) return;
  // With Jepsen's origin, times may decrease in a converted file as they may here.
  Value::Object members =
      parse_value(R"({"format":"assay-history","version":1,"time_unit":"ns","origin":"jepsen"})")
          ->as_object();
  members.emplace_back(Symbol("unrecorded"), Value::array(std::move(unrecorded)));
  header.present = true;
  header.raw = Value::object(std::move(members));
}

}  // namespace assay
