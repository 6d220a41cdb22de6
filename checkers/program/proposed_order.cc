#include "checkers/program/proposed_order.h"

#include <algorithm>

#include "checkers/program/program_model.h"

namespace assay::own_workload {

uint32_t ProposedOrder::call_of(const linearizable::GeneralOp& op) const {
  return ProgramModel::call_of(problem_.classes[op.cls].op);
}

Value ProposedOrder::operations() const {
  Value::Array numbers;
  for (const linearizable::GeneralOp& op : problem_.ops)
    numbers.insert(numbers.end(), {int64_t{call_of(op)}, int64_t{op.call},
                                   op.optional ? int64_t{INT32_MAX} : int64_t{op.ret}});
  return Value::array(std::move(numbers));
}

ProposedOrder::Status ProposedOrder::search(uint64_t nodes,
                                            const std::function<bool()>& exhausted) {
  // After a rejection, each further node may double a set of states.
  const int64_t nodes_per_request = preference_ == Preference::kEarliestCall ? 8 : 500;
  constexpr size_t kOperationsMax = 1'000'000;  // whose order fits into a line
  if (problem_.ops.size() > kOperationsMax) return Status::kGivenUp;
  table_.send_new_calls();
  while (nodes_ < nodes && !exhausted()) {
    Value::Object members{{Symbol("nodes"), nodes_per_request}};
    if (nodes_ == 0) members.emplace_back(Symbol("operations"), operations());
    if (nodes_ == 0 && preference_ == Preference::kEarliestCall)
      members.emplace_back(Symbol("by_call"), true);
    nodes_ += nodes_per_request;
    const Value answer = answer_or_abandon(
        table_.program().ask("search", std::move(members), WorkloadProgram::Effort::kLarge));
    if (answer["order"].is_array()) {
      verify(answer["order"]);
      has_rejection_ = answer.bool_or("rejected", false);
      return Status::kVerified;
    }
    has_rejection_ = answer.bool_or("rejected", false);
    if (!answer.bool_or("more", false)) return Status::kGivenUp;
  }
  return Status::kSearching;
}

// `order` alternates operations and the states that they leave.
void ProposedOrder::verify(const Value& order) {
  const auto require = [&](bool holds) {
    if (!holds)
      reject_answer(table_.program(), "an order of the operations that respects real time", order);
  };
  const auto number_below = [&](size_t limit, const Value& number) {
    require(number.is_int() && static_cast<size_t>(number.as_int()) < limit);
    return static_cast<uint32_t>(number.as_int());
  };
  const Value::Array& numbers = order.as_array();
  std::vector<bool> is_placed(problem_.ops.size());
  std::vector<StepQuestion> steps;
  std::vector<StateId> states{0};
  uint32_t latest_call = 0;
  for (size_t i = 0; i + 1 < numbers.size(); i += 2) {
    const uint32_t index = number_below(problem_.ops.size(), numbers[i]);
    const linearizable::GeneralOp& op = problem_.ops[index];
    require(!is_placed[index] && op.ret > latest_call);
    is_placed[index] = true;
    latest_call = std::max(latest_call, op.call);
    steps.push_back({states.back(), call_of(op)});
    states.push_back(number_below(StepTable::kFirstSet, numbers[i + 1]));
  }
  for (size_t i = 0; i < is_placed.size(); ++i) require(is_placed[i] || problem_.ops[i].optional);
  const std::vector<StateId> next = table_.ask(steps);
  for (size_t i = 0; i < steps.size(); ++i)
    if (next[i] != states[i + 1] &&
        !std::ranges::binary_search(table_.members_of(next[i]), states[i + 1]))
      table_.blame_two_answers(steps[i]);
}

}  // namespace assay::own_workload
