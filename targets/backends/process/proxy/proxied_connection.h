// A connection through a proxy of LinkProxies, and what is done to the links that it carries.
//
// On the io_context's thread. Of this file's words "the opener" is the node that connected.
#pragma once

#include <algorithm>
#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "checkers/base/rng.h"
#include "targets/api/link_delay.h"
#include "targets/api/loop.h"

namespace assay {

// What came of what is done to a link, since that began.
struct Struck {
  uint64_t lost = 0;  // bytes
  uint64_t kept = 0;
  uint64_t reset = 0;  // connections
  uint64_t destroyed = 0;
  uint64_t late = 0;  // pieces
  Nanos held{-1};     // the longest of a piece that came late
};

// What is done to one directed link.
struct ProxiedLink {
  int from = 0;  // node indexes
  int to = 0;
  bool cut = false;
  bool stalls = false;
  bool resets = false;
  bool disconnects = false;
  std::optional<LinkDelay> slow;
  Rng jitter{0};

  Struck nodes;   // of what the nodes send
  Struck probes;  // of what leads nowhere

  uint64_t count(uint64_t Struck::*what) const { return nodes.*what + probes.*what; }
  Nanos held() const { return std::max(nodes.held, probes.held); }
  bool blocks() const { return cut || stalls; }
};

class ProxiedConnection : public std::enable_shared_from_this<ProxiedConnection> {
 public:
  using Socket = boost::asio::ip::tcp::socket;

  // Links and loop outlive it. Without a server it leads nowhere: what would be sent there is gone.
  // `ended` runs once, when the connection has come to its end by itself.
  ProxiedConnection(Loop& loop, ProxiedLink& there, ProxiedLink& back, Socket opener,
                    std::optional<boost::asio::ip::tcp::endpoint> server,
                    std::function<void()> ended);

  void begin();
  // What is done to its links has changed.
  void heed();
  // Both ends see a reset.
  void reset();
  bool is_of_nodes() const { return endpoint_.has_value(); }
  // To its server.
  bool is_open() const { return connected_ && !closed_; }
  bool carries(const ProxiedLink& link) const {
    return halves_[0].link == &link || halves_[1].link == &link;
  }

 private:
  enum class End { kNone, kOrderly, kReset };
  struct Piece {
    std::string bytes;
    End end = End::kNone;
    Nanos read;
    Nanos due;
    bool slow = false;
  };
  // One direction.
  struct Half {
    ProxiedLink* link;
    Socket* source;
    Socket* sink;
    std::deque<Piece> pieces = {};
    size_t size = 0;  // of the pieces
    Nanos last_due = {};
    bool reads = false;
    bool writes = false;
    bool waits = false;
    bool over = false;   // its source has said all
    bool holed = false;  // something was lost
    std::array<char, 16384> buffer = {};
  };

  void connect();
  void read(Half& half);
  void take(Half& half, Piece piece);
  bool resets();
  void pass_on(Half& half);
  void await(Half& half, Nanos due);
  void deliver(Half& half, Piece piece);
  void lose_sink(Half& half);
  void finish();
  Struck& struck(const Half& half) const {
    return endpoint_ ? half.link->nodes : half.link->probes;
  }

  Loop& loop_;
  Socket opener_, server_;
  const std::optional<boost::asio::ip::tcp::endpoint> endpoint_;
  std::function<void()> ended_;
  std::array<Half, 2> halves_;  // there, back
  bool connecting_ = false;
  bool connected_ = false;
  bool closed_ = false;
};

}  // namespace assay
