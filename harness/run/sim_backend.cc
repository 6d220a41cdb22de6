// The simulator, in virtual time. Nothing of the host may reach the history, so it has no monitors.
#include "checkers/history/json_text.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/capabilities.h"
#include "harness/run/backend.h"
#include "harness/signal_flag.h"
#include "results/files.h"
#include "targets/backends/sim/simulation.h"

namespace assay {
namespace {

// The deadline is in virtual time, so it would never end such a run.
constexpr int64_t kSimultaneousEventsMax = 10'000'000;

template <typename Mark>
void add_branches(const auto& marks, Value::Object& branches) {
  for (size_t i = 0; i < static_cast<size_t>(Mark::kCount); ++i) {
    const auto mark = static_cast<Mark>(i);
    branches.emplace_back(Symbol(to_string(mark)), static_cast<int64_t>(marks.count(mark)));
  }
}

class SimBackend final : public Backend {
 public:
  SimBackend(Plan& plan, const RunFolder& folder)
      : plan_(plan), folder_(folder), simulation_(plan.simulation, plan.seed) {}

  Loop& loop() override { return simulation_; }
  void run(std::function<void()> on_signal) override {
    const SignalFlag signal;
    int64_t simultaneous = 0;
    for (Nanos before; !stopped_ && simulation_.step(); before = simulation_.now()) {
      if (on_signal && *signal.flag()) std::exchange(on_signal, nullptr)();
      simultaneous = simulation_.now() == before ? simultaneous + 1 : 0;
      if (simultaneous == kSimultaneousEventsMax)
        return fail_(environment_error("the simulation is in a loop: its time stopped at " +
                                       format_point(before)));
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
      plan_.target->begin(plan_.layout, plan_.spec.op_timeout, plan_.clients());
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
  Plan& plan_;
  const RunFolder& folder_;
  sim::Simulation simulation_;
  sim::SimulationHooks hooks_;
  std::function<void(Error)> fail_;
  bool stopped_ = false;
};

}  // namespace

std::unique_ptr<Backend> sim_backend(Plan& plan, const RunFolder& folder) {
  return std::make_unique<SimBackend>(plan, folder);
}

}  // namespace assay
