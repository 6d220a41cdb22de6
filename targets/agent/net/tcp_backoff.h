// TCP doubles its wait after each lost retransmission. A connection can therefore stay silent long
// after its link has healed.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "targets/agent/host_slot.h"

namespace assay::agent {

// By peer address: milliseconds until all open connections that are backing off have retransmitted.
// Of this network namespace, without the other slots; empty without /proc.
std::map<std::string, int64_t> tcp_backoffs_ms(HostSlot slot);

// The same from the text of /proc/net/tcp and tcp6. Lines that are no socket are skipped.
std::map<std::string, int64_t> parse_tcp_backoffs_ms(const std::string& table, HostSlot slot = {});

}  // namespace assay::agent
