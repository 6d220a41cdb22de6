#include "workloads/own_workload.h"

#include <algorithm>
#include <deque>

#include "checkers/history/formatting.h"
#include "workloads/gen/combinators.h"
#include "workloads/intents.h"
#include "workloads/keyed_run.h"

namespace assay {
namespace {

Gen drawn_operations(const OwnWorkloadDesign& design, Symbol key, Rng rng) {
  return gen::each([&design, key, rng, left = std::deque<Op>(), index = int64_t{1}](
                       const Context&, Worker) mutable {
    if (left.empty()) {
      const auto drawn = design.draw(key, index, rng);
      if (!drawn) return design.look(key);  // the program's failure ends the run
      left.assign(drawn->begin(), drawn->end());
    }
    Op op = std::move(left.front());
    left.pop_front();
    ++index;
    return op;
  });
}

Result<std::vector<Op>> draw_from(WorkloadProgram& program, const std::vector<OwnCall>& calls,
                                  int64_t index, Rng& rng) {
  constexpr int kBatch = 100;
  const auto answer = program.ask("draw", {{Symbol("seed"), rng.between(0, INT32_MAX)},
                                           {Symbol("first"), index},
                                           {Symbol("count"), kBatch}});
  if (!answer) return answer.error();
  const Value& drawn = (*answer)["operations"];
  if (!drawn.is_array() || drawn.as_array().size() != kBatch)
    return program.fail_with_answer(fmt::format(R"({} "operations")", kBatch), *answer);
  std::vector<Op> ops;
  for (const Value& pair : drawn.as_array()) {
    const auto call = std::ranges::find_if(calls, [&](const OwnCall& one) {
      return pair.is_array() && pair.as_array().size() == 2 && pair.as_array()[0] == Value(one.f);
    });
    if (call == calls.end())
      return program.fail_with_answer(R"([f, value] with an f from the workload's "ops")", pair);
    const Value& value = pair.as_array()[1];
    if (call->f == f::cas && !(value.is_array() && value.as_array().size() == 2))
      return program.fail_with_answer("[old, new] as the value of a cas", value);
    ops.push_back(call->with(value));
  }
  return ops;
}

}  // namespace

Op OwnWorkload::look_at(Symbol key) const {
  Op op = design_.look(key);
  op.key = key;
  return op;
}

// An operation that changes nothing this time needs no quorum, and results need not be comparable.
std::vector<std::string> OwnWorkload::checkers() const {
  std::vector<std::string> names = with_usual_checkers({"workload"});
  std::erase(names, "minority-silence");
  std::erase(names, "convergence");
  return names;
}

Value OwnWorkload::header() const {
  Value::Object own{{Symbol("name"), design_.name}}, members = design_.header;
  if (!design_.checker.empty()) own.emplace_back(Symbol("checker"), design_.checker);
  members.emplace_back(Symbol(kOwnWorkload), Value::object(std::move(own)));
  members.emplace_back(Symbol("null_read"), "value");
  return Value::object(std::move(members));
}

Result<std::unique_ptr<WorkloadRun>> OwnWorkload::start(const WorkloadOptions& options) const {
  const auto last_look = [this](Symbol key) {
    Op op = look_at(key);
    put_extra(op, "final?", true);  // as the checkers of Jepsen's workloads know it
    return op;
  };
  return KeyedRun::start(
      *this, options, [this](Symbol key, Rng rng) { return drawn_operations(design_, key, rng); },
      {.whole = design_.keeps_keys, .last_look = last_look, .reads_every_key = true});
}

OwnWorkloadDesign program_workload(const std::string& name, const std::vector<OwnCall>& calls,
                                   const std::shared_ptr<WorkloadProgram>& program) {
  OwnWorkloadDesign design{
      .name = name,
      .summary = "a workload program",
      .draw = [program, calls](Symbol, int64_t index,
                               Rng& rng) { return draw_from(*program, calls, index, rng); },
      .look = [observer = *std::ranges::find(calls, false, &OwnCall::changes)](
                  Symbol) { return observer.with(); },
      .program = program};
  for (const OwnCall& call : calls) design.ops.push_back(call.f);
  return design;
}

}  // namespace assay
