// Operations that a user's program draws.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/program/workload_program.h"
#include "workloads/intents.h"
#include "workloads/own_workload.h"

namespace assay {
namespace {

Value as_earlier_call(const CompletedCall& call) {
  Value::Object members{{Symbol("f"), call.invocation.f},
                        {Symbol("value"), call.invocation.value},
                        {Symbol("key"), call.completion.key},
                        {Symbol("process"), call.completion.process.id}};
  if (call.completion.type == OpType::kOk)
    members.emplace_back(Symbol("result"), call.completion.value);
  return Value::object(std::move(members));
}

Result<Op> drawn_call(WorkloadProgram& program, const std::vector<OwnCall>& calls,
                      const Value& pair) {
  const auto call = std::ranges::find_if(calls, [&](const OwnCall& one) {
    return pair.is_array() && pair.as_array().size() == 2 && pair.as_array()[0] == Value(one.f);
  });
  if (call == calls.end())
    return program.fail_with_answer(R"([f, value] with an f from the workload's "ops")", pair);
  const Value& value = pair.as_array()[1];
  Op op = call->with(value);
  if (program.traits().sees_results) {
    put_extra(op, kKeepsResult, true);
  } else if (call->f == f::cas && !(value.is_array() && value.as_array().size() == 2)) {
    return program.fail_with_answer("[old, new] as the value of a cas", value);
  }
  return op;
}

Result<std::vector<Op>> draw_from(WorkloadProgram& program, const std::vector<OwnCall>& calls,
                                  const DrawRequest& request) {
  const int count = program.traits().sees_earlier ? 1 : 100;
  Value::Object members{{Symbol("seed"), request.rng.between(0, INT32_MAX)},
                        {Symbol("first"), request.index},
                        {Symbol("count"), count}};
  if (program.traits().sees_earlier) {
    Value::Array earlier;
    for (const CompletedCall& call : request.earlier)
      if (call.completion.type != OpType::kFail) earlier.push_back(as_earlier_call(call));
    members.emplace_back(Symbol("earlier"), Value::array(std::move(earlier)));
  }
  const auto answer = program.ask("draw", std::move(members));
  if (!answer) return answer.error();
  const Value& drawn = (*answer)["operations"];
  if (!drawn.is_array() || std::ssize(drawn.as_array()) != count)
    return program.fail_with_answer(fmt::format(R"({} "operations")", count), *answer);
  std::vector<Op> ops;
  for (const Value& pair : drawn.as_array()) {
    auto op = drawn_call(program, calls, pair);
    if (!op) return op.error();
    ops.push_back(std::move(*op));
  }
  return ops;
}

}  // namespace

OwnWorkloadDesign program_workload(const std::string& name, const std::vector<OwnCall>& calls,
                                   const std::shared_ptr<WorkloadProgram>& program) {
  OwnWorkloadDesign design{
      .name = name,
      .summary = "a workload program",
      .draw = [program,
               calls](const DrawRequest& request) { return draw_from(*program, calls, request); },
      .look = [observer = *std::ranges::find(calls, false, &OwnCall::changes)](
                  Symbol) { return observer.with(); },
      .program = program};
  for (const OwnCall& call : calls) design.ops.push_back(call.f);
  return design;
}

}  // namespace assay
