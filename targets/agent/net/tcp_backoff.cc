#include "targets/agent/net/tcp_backoff.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>
#include <vector>

#include "targets/agent/files.h"

namespace assay::agent {
namespace {

// The columns of a socket's line, split at spaces and colons.
enum SocketColumn : uint8_t {
  kPort = 2,
  kPeer,
  kPeerPort,
  kState,
  kTimer = 8,
  kTicksLeft,
  kRetransmissions
};
constexpr uint32_t kRetransmitTimer = 1;

std::vector<std::string_view> socket_columns(std::string_view line) {
  std::vector<std::string_view> columns;
  for (size_t at = line.find_first_not_of(" :"); at != std::string_view::npos;) {
    const size_t end = line.find_first_of(" :", at);
    columns.push_back(line.substr(at, end - at));
    at = line.find_first_not_of(" :", end);
  }
  return columns;
}

uint32_t hex_word(std::string_view digits) {
  uint32_t word = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), word, 16);
  return word;
}

// The kernel prints an address as one or four 32-bit words in host order.
std::string peer_address(std::string_view digits) {
  std::array<uint32_t, 4> words{};
  if (digits.size() != 8 && digits.size() != 32) return "";
  for (size_t i = 0; i * 8 < digits.size(); ++i) words[i] = hex_word(digits.substr(i * 8, 8));
  const bool mapped = words[0] == 0 && words[1] == 0 && words[2] == htonl(0xffff);
  std::array<char, INET6_ADDRSTRLEN> text{};
  inet_ntop(mapped || digits.size() == 8 ? AF_INET : AF_INET6, &words[mapped ? 3 : 0], text.data(),
            text.size());
  return text.data();
}

}  // namespace

std::map<std::string, int64_t> parse_tcp_backoffs_ms(const std::string& table, HostSlot slot) {
  std::map<std::string, int64_t> backoffs;
  for (size_t at = 0; at < table.size();) {
    const size_t end = std::min(table.find('\n', at), table.size());
    const auto columns = socket_columns(std::string_view(table).substr(at, end - at));
    at = end + 1;
    if (columns.size() <= kRetransmissions) continue;
    // The store no longer waits for a connection that it has closed.
    const uint32_t state = hex_word(columns[kState]);
    if (state != TCP_ESTABLISHED && state != TCP_SYN_SENT && state != TCP_CLOSE_WAIT) continue;
    if (hex_word(columns[kTimer]) != kRetransmitTimer || hex_word(columns[kRetransmissions]) == 0)
      continue;
    if (slot.belongs_to_other(static_cast<int>(hex_word(columns[kPort]))) ||
        slot.belongs_to_other(static_cast<int>(hex_word(columns[kPeerPort]))))
      continue;
    const std::string peer = peer_address(columns[kPeer]);
    const int64_t left = int64_t{hex_word(columns[kTicksLeft])} * 1000 / sysconf(_SC_CLK_TCK);
    if (!peer.empty()) backoffs[peer] = std::max(backoffs[peer], left);
  }
  return backoffs;
}

std::map<std::string, int64_t> tcp_backoffs_ms(HostSlot slot) {
  return parse_tcp_backoffs_ms(text_in("/proc/net/tcp") + text_in("/proc/net/tcp6"), slot);
}

}  // namespace assay::agent
