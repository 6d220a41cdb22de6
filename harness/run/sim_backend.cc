// The simulator, in virtual time. Nothing of the host may reach the history, so it has no monitors.
#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/capabilities.h"
#include "harness/run/backend.h"
#include "harness/signal_flag.h"
#include "results/files/files.h"
#include "targets/backends/sim/simulation.h"

namespace assay {
namespace {

// Notices a simulation that does much work in little virtual time, which no deadline would end.
class LoopDetector {
 public:
  // Call it after each event.
  Result<void> check(const sim::World& world) {
    const Nanos now = world.loop.now();
    simultaneous_ = now == std::exchange(last_event_, now) ? simultaneous_ + 1 : 0;
    if (simultaneous_ == kSimultaneousEventsMax)
      return environment_error("the simulation is in a loop: its time stopped at " +
                               format_point(now));
    if (now >= second_ + seconds(1)) {
      second_ = now;
      sent_before_ = world.peer_bytes;
    }
    const int64_t sent = world.peer_bytes - sent_before_;
    if (sent <= kFreeBytes + kCopiesPerNode * std::ssize(world.nodes) * world.request_bytes)
      return {};
    return environment_error(
        fmt::format("the simulation is in a loop: at {} the nodes sent each other {} MiB within a "
                    "second, although clients have sent only {} KiB",
                    format_point(now), sent >> 20, world.request_bytes >> 10));
  }

 private:
  static constexpr int64_t kSimultaneousEventsMax = 10'000'000;
  // Links have no bandwidth limit. A node that catches up needs one copy of the data.
  static constexpr int64_t kFreeBytes = 16 << 20, kCopiesPerNode = 10;

  Nanos last_event_, second_;
  int64_t simultaneous_ = 0, sent_before_ = 0;
};

template <typename Mark>
void add_branches(const auto& marks, Value::Object& branches) {
  for (size_t i = 0; i < static_cast<size_t>(Mark::kCount); ++i) {
    const auto mark = static_cast<Mark>(i);
    branches.emplace_back(Symbol(to_string(mark)), static_cast<int64_t>(marks.count(mark)));
  }
}

class SimBackend final : public Backend {
 public:
  SimBackend(ClusterPlan& plan, const RunFolder& folder)
      : plan_(plan), folder_(folder), simulation_(plan.simulation, plan.seed) {}

  Loop& loop() override { return simulation_; }
  void run(std::function<void()> on_signal) override {
    const SignalFlag signal;
    LoopDetector loops;
    while (!stopped_ && simulation_.step()) {
      if (on_signal && *signal.flag()) std::exchange(on_signal, nullptr)();
      if (auto checked = loops.check(simulation_.world()); !checked) return fail_(checked.error());
    }
  }
  void stop() override { stopped_ = true; }
  Nanos flush_delay() const override { return seconds(10); }

  std::unique_ptr<Monitors> monitor(Recorder& recorder, OnProof on_proof) override {
    hooks_.observe = [&recorder](Symbol f, Value value) { recorder.observe(f, std::move(value)); };
    hooks_.on_violation = [this, &recorder,
                           on_proof = std::move(on_proof)](const raft::Violation& violation) {
      recorder.observe(f::invariant,
                       Value::object({{Symbol("name"), Value(violation.invariant)},
                                      {Symbol("node"), plan_.layout.nodes[violation.node].name},
                                      {Symbol("text"), violation.text}}));
      on_proof({"member-agreement", {}, recorder.lines() - 1, simulation_.now()});
    };
    return std::make_unique<Monitors>();
  }

  void make_cluster(NodeClusterOptions::Hooks hooks,
                    Callback<std::unique_ptr<NodeCluster>> done) override {
    fail_ = hooks.lost;
    simulation_.post([this, hooks = std::move(hooks), done = std::move(done)] {
      for (const NodeInfo& node : plan_.layout.nodes)
        if (auto made = folder_.make_node_folder(node.name); !made) return done(made.error());
      auto cluster = simulation_.make_cluster(*plan_.target, plan_.layout,
                                              cluster_options(plan_, hooks), hooks_);
      plan_.target->begin(plan_.layout, plan_.spec.op_timeout, plan_.all_clients);
      done(std::move(cluster));
    });
  }

  Result<void> save_results() override {
    Value::Object branches;
    add_branches<raft::Mark>(simulation_.world().core_marks, branches);
    add_branches<raft::ReplicaMark>(simulation_.world().replica_marks, branches);
    if (simulated_program(plan_).is_instrumented())
      if (auto written = folder_.write("branches.json", pretty_json(Value::object(branches)));
          !written)
        return written;
    if (!plan_.spec.keep_data) return {};  // the seed brings the files back at any time
    for (const NodeInfo& node : plan_.layout.nodes) {
      const std::string data = folder_.node_path(node.name) + "/data/";
      if (auto made = make_folders(data); !made) return made;
      for (const auto& [name, bytes] : simulation_.files(node.index))
        if (auto written = write_file(data + name, bytes); !written) return written;
    }
    return {};
  }

 private:
  ClusterPlan& plan_;
  const RunFolder& folder_;
  sim::Simulation simulation_;
  sim::SimulationHooks hooks_;
  std::function<void(Error)> fail_;
  bool stopped_ = false;
};

}  // namespace

std::unique_ptr<Backend> sim_backend(ClusterPlan& plan, const RunFolder& folder) {
  return std::make_unique<SimBackend>(plan, folder);
}

}  // namespace assay
