// Simulated seconds per CPU second: five nodes at 50 operations per simulated second.
#include <benchmark/benchmark.h>

#include "harness/e2e/program.h"
#include "harness/run/live_run.h"

namespace assay::e2e {
namespace {

// Includes writing the history, and not checking it.
void Simulate(benchmark::State& state, const char* nemesis) {
  const ScratchFolder scratch;
  Console console({.verbosity = -1});
  TestSpec spec{
      .nodes = 5, .time_limit = seconds(300), .rate = 50, .seed = 0, .backend = BackendKind::kSim};
  if (!set_option(spec, "nemesis", nemesis)) return state.SkipWithError("unknown nemesis");
  spec.sequences.emplace();  // they would change the rate
  double simulated = 0;
  for ([[maybe_unused]] auto iteration : state) {
    spec.seed = spec.seed.value_or(0) + 1;
    auto plan = make_plan(spec);
    const auto folder =
        RunFolder::create(scratch.path(), {"raft", "register", "bench", *spec.seed}, 0);
    if (!plan || !folder) return state.SkipWithError("cannot set the run up");
    const Recorded recorded = LiveRun(*plan, *folder, console).record();
    if (recorded.failure) return state.SkipWithError(recorded.failure->message.c_str());
    simulated += to_seconds(recorded.duration);
  }
  state.counters["simulated_seconds"] = benchmark::Counter(simulated, benchmark::Counter::kIsRate);
}

BENCHMARK_CAPTURE(Simulate, no_faults, "none")->Unit(benchmark::kMillisecond)->MinTime(2);
BENCHMARK_CAPTURE(Simulate, faults, "partition,pause,kill")
    ->Unit(benchmark::kMillisecond)
    ->MinTime(2);

}  // namespace
}  // namespace assay::e2e
