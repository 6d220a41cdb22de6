// The workloads that a description lists, each with one client and no faults.
#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/cluster/demand.h"
#include "checkers/history/history_io.h"
#include "checkers/judging/registry.h"
#include "harness/plan/workload_choice.h"
#include "harness/trial/steps.h"
#include "workloads/intents.h"

namespace assay::trial {

void Steps::listed_workloads() {
  for (const ListedWorkload& listed : plan_.target->workloads()) {
    if (stopped() || !resolve_workload(plan_, listed.name)) break;
    try_workload("workload " + listed.name);
    if (const WorkloadProgram* program = plan_.workload_program();
        program != nullptr && program->failure())
      failure_ = program->failure();
  }
  plan_.workload = nullptr;
  plan_.stock_calls.reset();
}

std::optional<History> Steps::record_alone(const std::string& step) {
  constexpr int64_t kOperations = 100;
  const OwnWorkload& workload = *plan_.own_workload;
  const Symbol key(fmt::format("try-{}", workload.name()));
  std::unique_ptr<Client> client;
  if (!succeeded(step, ask_until_ok(client, workload.look_at(key)))) return std::nullopt;
  Value::Object header = workload.header().as_object();
  header.emplace_back(Symbol("claims"), claims_to_header(plan_.target->claims()));
  HistoryBuilder builder;
  builder.set_header(*parse_header(*parse_value(header_line(Value::object(std::move(header))))));
  std::deque<Op> left;
  std::vector<CompletedCall> earlier;
  for (Rng rng(plan_.seed); std::ssize(earlier) <= kOperations; left.pop_front()) {
    if (std::ssize(earlier) == kOperations) {
      put_extra(left.emplace_front(workload.look_at(key)), "phase", "final");
      put_extra(left.front(), "final?", true);
      if (!plan_.target->claims().linearizable_reads()) await([] { return false; }, kEcho);
    } else if (left.empty()) {
      const auto drawn = workload.design().draw({key, std::ssize(earlier) + 1, rng, earlier});
      if (!drawn) return std::nullopt;
      left.assign(drawn->begin(), drawn->end());
    }
    Op& op = left.front();
    op.key = key;
    op.time = loop_.now();
    Op done = ask(client, op);
    done.time = loop_.now();
    earlier.push_back({op, done});
    if (!demand::was_decided(done) && !succeeded(step, done)) return std::nullopt;
    for (const Op& line : {op, done}) {
      if (const auto added = builder.add(line); !added) {
        add(step, Grade::kWrong, added.error().message, "follow the client protocol");
        return std::nullopt;
      }
    }
  }
  return builder.build();
}

void Steps::try_workload(const std::string& step) {
  const std::optional<History> history = record_alone(step);
  if (!history) return;
  if (const auto fits = workload_checker().accepts(*history); !fits)
    return add(step, Grade::kWrong, fits.error().message, "return what the workload expects");
  WorkloadProgram* program = plan_.workload_program();
  const Verdict verdict = workload_checker().check(*history, {.program = program});
  if (program != nullptr && program->failure()) return;
  if (verdict.safety == Safety::kValid)
    return add(step, Grade::kFine,
               fmt::format("{} operations of one client pass{}", history->size(),
                           program != nullptr ? ", and altered results are rejected" : ""));
  const std::optional<Witness>& witness = verdict.worst()->witness;
  if (!witness)
    return add(step, Grade::kWrong,
               fmt::format("{}: {}", to_string(verdict.safety), verdict.reason),
               "make the workload compare what the store returns");
  add(step, Grade::kWrong, witness->lines.front(),
      "there was one client and no fault, so correct the client or the workload");
}

}  // namespace assay::trial
