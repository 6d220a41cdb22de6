#include "nemesis/networks.h"

#include "nemesis/faults/ext4.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

void add_process_powers(FaultNetwork network, size_t nodes, Powers& powers) {
  powers.absent[kMessagesFault] = "it needs --backend sim";
  if (network == FaultNetwork::kUncontrolled || nodes == 1) return;
  powers.cut = powers.delay = true;
  for (const char* kind : kProxyFaults) powers.absent[kind] = "it needs --net loopback";
  for (const char* kind : kPacketFaults)
    powers.absent[kind] = "the proxies of --net loopback forward byte streams, not packets";
  if (network == FaultNetwork::kProxies) {
    powers.links = {std::begin(kProxyFaults), std::end(kProxyFaults)};
  } else {
    powers.links = {std::begin(kPacketFaults), std::end(kPacketFaults)};
  }
  for (const std::string& kind : powers.links) powers.absent.erase(kind);
}

void add_simulator_powers(size_t nodes, Powers& powers) {
  for (const char* kind : {"rate", "reset", "disconnect", "stall"})
    powers.absent[kind] = "the simulator has messages, not connections (use --nemesis messages)";
  for (const char* kind : {"starve", "memory-limit"})
    powers.absent[kind] = "the simulator does not model CPU time or memory";
  powers.absent[std::string(thread_stall_nemesis().kind())] = "the simulator has no threads";
  powers.absent[std::string(disk_error_point_nemesis().kind())] =
      "the simulator does not name its calls (use --nemesis disk-error)";
  for (const Nemesis* nemesis : {&crash_point_nemesis(), &power_loss_point_nemesis()})
    powers.absent[std::string(nemesis->kind())] =
        "the simulator aims its own crashes (use --nemesis kill or power-loss)";
  if (nodes == 1) return;
  powers.cut = powers.delay = powers.messages = true;
  powers.links = {"loss"};
}

}  // namespace

void add_network_powers(FaultNetwork network, size_t nodes, Powers& powers) {
  if (network == FaultNetwork::kSimulated) {
    add_simulator_powers(nodes, powers);
  } else {
    add_process_powers(network, nodes, powers);
  }
}

std::map<std::string, std::string> faults_unavailable_to(const NodePowers& agent,
                                                         bool controls_links) {
  std::map<std::string, std::string> faults;
  for (const Nemesis* nemesis : all_nemeses())
    if (!nemesis->node_fault().empty())
      faults.emplace(nemesis->kind(), agent.no_fault(std::string(nemesis->node_fault())));
  if (const auto ext4 = agent.facilities.find("ext4");
      ext4 != agent.facilities.end() && !ext4->second.works)
    faults[kPowerLossOnExt4] = ext4->second.text;
  if (controls_links) {
    if (!agent.cut) faults["partition"] = agent.no_cut;
    if (!agent.delay) faults["delay"] = agent.no_delay;
    for (const char* kind : kPacketFaults) faults[kind] = agent.no_fault(kind);
  }
  std::erase_if(faults, [](const auto& fault) { return fault.second.empty(); });
  return faults;
}

std::vector<const Nemesis*> swarm_nemeses(FaultNetwork network, bool simulated_disk) {
  std::vector<const Nemesis*> all = {&partition_nemesis(), &pause_nemesis(), &kill_nemesis(),
                                     &delay_nemesis()};
  const auto add = [&](std::initializer_list<const Nemesis*> more) { all.insert(all.end(), more); };
  if (network == FaultNetwork::kSimulated) {
    add({&crash_loop_nemesis(), &clock_nemesis(), &loss_nemesis(), &messages_nemesis()});
    if (simulated_disk)
      add({&power_loss_nemesis(), &disk_error_nemesis(), &disk_delay_nemesis(),
           &corruption_nemesis()});
    return all;
  }
  add({&reset_nemesis(), &crash_loop_nemesis(), &clock_nemesis()});
  if (network == FaultNetwork::kProxies) {
    add({&stall_nemesis()});
  } else {
    add({&loss_nemesis(), &rate_nemesis()});
  }
  return all;
}

}  // namespace assay
