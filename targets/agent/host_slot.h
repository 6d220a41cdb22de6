// HostSlot: the share of a host that one run has. Each slot has ports of its own, and a run's
// network faults spare the ports of the other slots. They do not aim at the run's own ports
// instead, because a link on a port that nobody declared would then survive a partition.
#pragma once

#include <string>
#include <vector>

namespace assay::agent {

inline constexpr int kHostSlots = 8;
inline constexpr int kFirstHostPort = 2379;

struct PortRange {
  int first = 0, last = 0;
};

struct HostSlot {
  int number = 0;  // from 1 on; 0: the run has the whole host

  int first_port() const;
  int probe_port() const;  // nothing listens there
  std::vector<PortRange> ports_of_others() const;
  bool belongs_to_other(int port) const;
  // What its agent holds (held_name.h). The first slot has the name of earlier releases.
  std::vector<std::string> names() const;
  // Whether a run in that slot must have ended, now that this one is held.
  bool succeeds(HostSlot earlier) const;
};

}  // namespace assay::agent
