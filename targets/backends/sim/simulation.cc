#include "targets/backends/sim/simulation.h"

#include <algorithm>
#include <csignal>

#include "checkers/base/formatting.h"
#include "targets/backends/sim/client_link.h"
#include "targets/backends/sim/network.h"
#include "targets/stores/raft/core/check.h"

namespace assay::sim {
namespace {

// The message begins with a path, whose directories depend on the build.
void abort_process(const std::string& message) {
  const size_t slash = message.rfind('/', message.find(':'));
  throw ProcessExit({.signal = SIGABRT},
                    message.substr(slash == std::string::npos ? 0 : slash + 1));
}

}  // namespace

struct Simulation::Globals {
  explicit Globals(const Settings& settings) : bug(settings.bug), second_bug(settings.second_bug) {
    raft::set_check_handler(abort_process);
  }
  ~Globals() { raft::set_check_handler(nullptr); }

  ScopedBug bug, second_bug;
};

Simulation::Simulation(const Settings& settings, uint64_t seed)
    : globals_(std::make_unique<Globals>(settings)),
      world_{.loop = *this, .settings = settings, .seed = Rng(seed).stream("simulation")},
      client_rng_(world_.seed.stream("clients")) {}

// Pending events may own the machines, which use the world as they go.
Simulation::~Simulation() { clear(); }

std::unique_ptr<NodeCluster> Simulation::make_cluster(Target& target, Layout& layout,
                                                      NodeClusterOptions options,
                                                      SimulationHooks hooks) {
  std::vector<std::string> names;
  for (NodeInfo& node : layout.nodes) {
    node.address = fmt::format("192.0.2.{}", node.index + 1);
    node.client_port = 2379;
    node.peer_port = 2380;
    node.folder = "nodes/" + node.name;  // relative: it may appear in the history
    names.push_back(node.name);
  }
  world_.nodes = layout.nodes;
  world_.observe = std::move(hooks.observe);
  world_.on_violation = std::move(hooks.on_violation);
  if (world_.settings.invariants)
    world_.invariants = std::make_unique<raft::Invariants>(std::move(names));

  const Program& program = find_program(*target.daemons());
  auto network = std::make_unique<Network>(world_, program, machines_);
  std::vector<std::unique_ptr<DaemonHost>> hosts;
  for (const NodeInfo& node : layout.nodes) {
    auto machine = std::make_unique<Machine>(world_, node.index, program, *network);
    machines_.push_back(machine.get());
    hosts.push_back(std::move(machine));
  }
  options.links = std::move(network);
  return std::make_unique<NodeCluster>(*this, target, layout, std::move(hosts), std::move(options));
}

std::unique_ptr<HttpTransport> Simulation::dial(const std::string& address) {
  const auto node = std::ranges::find(world_.nodes, address, &NodeInfo::address);
  ASSAY_CHECK(node != world_.nodes.end(), "no simulated node at %s", address.c_str());
  return connect_client(*machines_[node->index], client_rng_);
}

std::map<std::string, std::string> Simulation::files(int node) const {
  std::map<std::string, std::string> contents;
  for (const auto& [name, file] : machines_[node]->disk().files().files())
    contents[name] = file.bytes;
  return contents;
}

}  // namespace assay::sim
