// Daemon: the process of a bundled store without its sockets, files and timers. The servers and the
// simulator host the same daemons.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "targets/stores/kv/http/defer.h"
#include "targets/stores/kv/http/http_server.h"

namespace assay::raft {

// The operating system's services besides network and disk.
struct DaemonServices {
  std::function<void(std::string_view line)> log;
  Defer defer;
  std::function<int64_t()> wall_ms;
  std::function<uint64_t()> disk_bytes;
};

class Daemon {
 public:
  virtual ~Daemon() = default;
  virtual void handle(const HttpRequest& request, Responder respond) = 0;
  virtual void on_message(std::string_view bytes) = 0;
  virtual std::chrono::milliseconds tick_interval() const = 0;
  virtual void on_tick() = 0;
  virtual void pump() {}  // see Env::request_pump
};

}  // namespace assay::raft
