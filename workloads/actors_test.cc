// Every workload keeps offering requests when a node fails and when the run changes phase.
#include <gtest/gtest.h>

#include <set>

#include "checkers/checker.h"
#include "checkers/history/api_call.h"
#include "checkers/history/history_io.h"
#include "workloads/gen/combinators.h"
#include "workloads/testing/simulated_map.h"
#include "workloads/workload.h"

namespace assay::offered_load {
namespace {

enum class FirstNode : uint8_t { kHealthy, kRefuses, kHangs };

constexpr int kPhases = 4;
constexpr Nanos kPhase = seconds(1);

bool on_first_node(Worker worker) { return node_of_worker(worker, 10, 3) == 0; }

SimulatedRun run_in_phases(const Workload& workload, FirstNode first, int phases) {
  WorkloadOptions options{Rng(1)};
  options.nodes = {"n1", "n2", "n3"};
  options.settings = {{"slow", "0"}};  // lock holders that pause are idle on purpose
  const auto load = workload.start(options);
  SimulatedMap map({.refused_of_1000 = 0, .unknown_of_1000 = 0}, Rng(2));
  SimulateOptions simulation{.clients = options.concurrency};
  simulation.latency = [&](const Op&, Worker worker) {
    const bool hangs = first == FirstNode::kHangs && on_first_node(worker);
    return Latency{milliseconds(15), hangs ? kPhase * kPhases : milliseconds(15)};
  };
  simulation.effect = [&](const Op& op, Worker worker) {
    if (first == FirstNode::kHealthy || !on_first_node(worker)) return map.serve(op, worker);
    return complete(op, OpType::kFail, {Symbol("refused"), "", {}});
  };
  std::vector<Gen> story(phases);
  for (Gen& phase : story) phase = gen::time_limit(kPhase * kPhases / phases, (*load)->load());
  story.push_back((*load)->final_reads());
  return simulate(*gen::phases(std::move(story)), simulation);
}

void expect_no_violation(const Workload& workload, const SimulatedRun& run) {
  std::string text = header_line(Value::object({{Symbol("token"), Value("orderable")}}));
  for (const SimulatedEvent& event : run.events) append_line(text, event.op);
  std::vector<std::string> checkers = {"version-order", "conflicts", "revisions", "dirty-reads",
                                       "durable"};
  const std::vector<std::string> own = workload.checkers();
  if (std::count(own.begin(), own.end(), "reconcile") > 0) checkers.emplace_back("reconcile");
  const auto verdict = check_history(*parse_history(text), checkers, {});
  ASSERT_TRUE(verdict.ok()) << verdict.error().message;
  EXPECT_NE(verdict->safety, Safety::kInvalid) << verdict->reason;
}

void expect_load_until_the_end(FirstNode first, int phases) {
  for (const Workload* workload : all_workloads()) {
    // A script is finite, and the simulated map serves no watches or API calls.
    if (workload->name() == "script" || workload->name() == "watch" ||
        std::ranges::any_of(workload->ops(), is_api_call))
      continue;
    SCOPED_TRACE(workload->name());
    const SimulatedRun run = run_in_phases(*workload, first, phases);
    std::set<int> active_groups;
    for (const SimulatedEvent& event : run.events) {
      if (event.op.type == OpType::kInvoke && !on_first_node(event.worker) &&
          event.op.time > kPhase * (kPhases - 1) && event.op.time < kPhase * kPhases)
        active_groups.insert(event.worker / 10);
    }
    EXPECT_EQ(active_groups.size(), 2U);
    expect_no_violation(*workload, run);
  }
}

TEST(OfferedLoad, ContinuesAcrossPhases) {
  expect_load_until_the_end(FirstNode::kHealthy, kPhases);
}
TEST(OfferedLoad, ContinuesWhileANodeRefuses) { expect_load_until_the_end(FirstNode::kRefuses, 1); }
TEST(OfferedLoad, ContinuesWhileANodeHangs) { expect_load_until_the_end(FirstNode::kHangs, 1); }

}  // namespace
}  // namespace assay::offered_load
