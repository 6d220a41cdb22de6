// Simulation: the bundled stores' own daemons on simulated machines, in virtual time on one thread.
// A seed decides everything. One at a time in a process, because planted bugs and the handler of
// failed checks are global.
#pragma once

#include <memory>
#include <optional>

#include "targets/api/virtual_loop.h"
#include "targets/backends/cluster/node_cluster.h"
#include "targets/backends/sim/world.h"
#include "targets/stores/kv/http/http_transport.h"

namespace assay::sim {

class Machine;

struct SimulationHooks {
  std::function<void(Symbol f, Value value)> observe;
  std::function<void(const raft::Violation&)> on_violation;
};

// The loop through which clients also reach the machines.
class Simulation final : public VirtualLoop, public HttpDialer {
 public:
  Simulation(const Settings& settings, uint64_t seed);
  ~Simulation() override;

  // Once. Gives the nodes their addresses, and sets options.links.
  std::unique_ptr<NodeCluster> make_cluster(Target& target, Layout& layout,
                                            NodeClusterOptions options, SimulationHooks hooks);
  std::unique_ptr<HttpTransport> dial(const std::string& address) override;

  const World& world() const { return world_; }
  // The files on a node's disk, while the cluster exists.
  std::map<std::string, std::string> files(int node) const;

 private:
  struct Globals;
  const std::unique_ptr<Globals> globals_;
  World world_;
  Rng client_rng_;
  std::vector<Machine*> machines_;  // owned by the cluster
};

}  // namespace assay::sim
