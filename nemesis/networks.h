// Which faults each kind of network between the nodes allows.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "nemesis/nemesis.h"
#include "targets/api/node.h"

namespace assay {

enum class FaultNetwork : uint8_t {
  kUncontrolled,  // --net host
  kPackets,       // the agents filter packets
  kProxies,       // --net loopback
  kSimulated,
};

// Adds the faults that the network allows, and the reasons against others.
void add_network_powers(FaultNetwork network, size_t nodes, Powers& powers);

// Fault -> why an agent cannot inject it. Faults of links count only if the agent controls them.
std::map<std::string, std::string> faults_unavailable_to(const NodePowers& agent,
                                                         bool controls_links);

// The faults that --swarm chooses from: those that need no privileges beyond the network's. Seeds
// depend on their order. `simulated_disk`: the store keeps its data on the simulator's disk.
std::vector<const Nemesis*> swarm_nemeses(FaultNetwork network, bool simulated_disk);

}  // namespace assay
