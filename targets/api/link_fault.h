// LinkFault: what is done to the packets, or the connections, of a link besides cutting it and
// making it slow. At the receiver, by the sender's address: links are directed.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace assay {

// loss        percent   of 100 packets so many are lost, by chance
// rate        kbytes    so many (of 1,024 bytes) a second pass; packets above it are lost
// reset       -         each TCP packet is answered by a reset, and lost
// disconnect  every_ms  the TCP connections with the peer are destroyed, again and again; 0: once
// stall       -         connections stay open, what is sent on them is kept, and comes in the end
struct LinkFault {
  std::string kind;
  std::map<std::string, int64_t> settings;
  friend bool operator==(const LinkFault&, const LinkFault&) = default;
};

// What can be done where links carry packets, and where proxies carry connections.
inline constexpr const char* kPacketFaults[] = {"loss", "rate", "reset", "disconnect"};
inline constexpr const char* kProxyFaults[] = {"reset", "disconnect", "stall"};

}  // namespace assay
