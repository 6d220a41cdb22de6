#include "targets/agent/host_slot.h"

#include <algorithm>

#include "targets/agent/protocol.h"

namespace assay::agent {
namespace {

constexpr int kPortsPerSlot = 32;  // a node has at most 18
constexpr int kDiscardPort = 9;

}  // namespace

int HostSlot::first_port() const {
  return kFirstHostPort + std::max(0, number - 1) * kPortsPerSlot;
}

int HostSlot::probe_port() const {
  return number == 0 ? kDiscardPort : first_port() + kPortsPerSlot - 1;
}

std::vector<PortRange> HostSlot::ports_of_others() const {
  std::vector<PortRange> ranges;
  if (number > 1) ranges.push_back({kFirstHostPort, first_port() - 1});
  if (number > 0 && number < kHostSlots)
    ranges.push_back({first_port() + kPortsPerSlot, HostSlot{kHostSlots}.probe_port()});
  return ranges;
}

bool HostSlot::belongs_to_other(int port) const {
  return std::ranges::any_of(ports_of_others(), [port](PortRange range) {
    return port >= range.first && port <= range.last;
  });
}

std::vector<std::string> HostSlot::names() const {
  std::vector<std::string> names;
  for (int slot = 1; slot <= kHostSlots; ++slot)
    if (number == 0 || number == slot)
      names.push_back(kHostName + (slot == 1 ? "" : "-" + std::to_string(slot)));
  return names;
}

bool HostSlot::succeeds(HostSlot earlier) const {
  return number == 0 || number == std::max(1, earlier.number);
}

}  // namespace assay::agent
