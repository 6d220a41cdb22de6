// Backend: where a run happens. It supplies the loop and the cluster; plan/capabilities.h says
// which faults each one has.
#pragma once

#include <functional>
#include <memory>

#include "checkers/claims/claims.h"
#include "harness/console.h"
#include "harness/plan/plan.h"
#include "harness/run/follower.h"
#include "harness/run/recorder.h"
#include "results/stored/store.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay {

// What a backend watches beside the nodes' status. The defaults do nothing.
class Monitors {
 public:
  virtual ~Monitors() = default;
  // The cluster is null if the run starts no nodes.
  virtual void load_begins(const Plan& /*segment*/, NodeCluster* /*cluster*/) {}
  virtual void load_ends() {}
  virtual void stop() {}  // nothing is recorded after it
};

class Backend {
 public:
  using OnProof = std::function<void(const ProvenAnomaly&)>;

  virtual ~Backend() = default;
  virtual Loop& loop() = 0;
  // Runs the loop until stop(). `on_signal` is called on it for each SIGINT and SIGTERM.
  virtual void run(std::function<void()> on_signal) = 0;
  virtual void stop() = 0;
  virtual Nanos flush_delay() const { return Recorder::kFlushDelay; }

  // Called first. The recorder and `on_proof` serve until the monitors are stopped.
  virtual std::unique_ptr<Monitors> monitor(Recorder& recorder, OnProof on_proof) = 0;
  // Fills in the plan's layout. The daemons are not started yet.
  virtual void make_cluster(NodeClusterOptions::Hooks hooks,
                            Callback<std::unique_ptr<NodeCluster>> done) = 0;
  // After the cluster was closed, while it still exists.
  virtual Result<void> save_results() { return {}; }
};

// The arguments must outlive the backend.
std::unique_ptr<Backend> process_backend(ClusterPlan& plan, const RunFolder& folder,
                                         Console& console);
std::unique_ptr<Backend> sim_backend(ClusterPlan& plan, const RunFolder& folder);

// The options that are the same on every backend.
inline NodeClusterOptions cluster_options(const ClusterPlan& plan,
                                          NodeClusterOptions::Hooks hooks) {
  NodeClusterOptions options{
      .hooks = std::move(hooks),

      .ready_within = plan.target->daemons()->ready_within() + plan.fill.extra_time(),
      .code_coverage = plan.spec.code_coverage};
  for (const auto& [version, change, target] : plan.upgrades)
    options.upgrades.push_back({version, change, target.get()});
  for (const auto& [version, change, target] : plan.restarts)
    options.restarts.push_back({version, change, target.get()});
  for (const PlannedFault& fault : plan.cluster_faults)
    for (NodeFault& prepared : fault.nemesis->prepared(fault.settings, plan.target->claims()))
      options.prepared.push_back(std::move(prepared));
  return options;
}

}  // namespace assay
