// For tests: a comparison of a correct store with a faster one that loses writes.
#pragma once

#include "results/measure/comparison.h"

namespace assay::sample {

inline ComparedTarget compared_target(const std::string& name, int speed, int repetitions) {
  ComparedTarget target{.name = name, .verdict = "valid"};
  for (int i = 0; i < repetitions; ++i) {
    Performance run{.end = seconds(3), .healthy_time = seconds(1), .timeline_step = seconds(1)};
    run.healthy.answered = 1000 * speed + i;
    run.healthy.latency.add(milliseconds(8) / speed, 990);
    run.healthy.latency.add(milliseconds(80), 10);
    run.faults.push_back({.kind = "kill",
                          .completed = true,
                          .begin = seconds(1),
                          .end = seconds(2),
                          .effect = FaultEffect::kCrash});
    run.write_gaps.assign(2, {"kill", true, {0.4 * speed}});
    run.timeline = {1000.0 * speed, 0, 900.0 * speed};
    target.runs.push_back(
        {.scenario = "kill", .verdict = "valid", .folder = "runs/a b", .performance = run});
  }
  return target;
}

inline TargetComparison comparison() {
  ComparedTarget fast = compared_target("<fast>", 4, 3);
  fast.verdict = fast.runs[0].verdict = "invalid";
  fast.runs[0].witness = "Stale read: p1 read <b>1</b> from n1 after 2 was acknowledged.";
  fast.runs[0].evidence.findings = {{.violates = {Guarantee::kLinearizableReads}}};
  fast.runs[0].spec = Value::object({{Symbol("nodes"), Value(5)}});
  if (auto& run = fast.runs[0].performance) run->cpu = CpuLoad{.driver = 0.97};
  return make_comparison({compared_target("safe", 1, 3), fast}, {"p50<5ms"});
}

}  // namespace assay::sample
