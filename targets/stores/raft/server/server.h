// The server: a replica on a real disk, a real network and a real clock, and the HTTP front for its
// clients.
#pragma once

#include <string>

#include "targets/stores/raft/server/daemon.h"
#include "targets/stores/raft/server/options.h"

namespace assay::raft {

// How the process ends; --help tells.
enum class ServerExit {
  kSignal = 0,
  kCannotStart = 1,
  kBadArguments = 2,
  kBadLog = 3,
  kDiskFailed = 4,  // by _exit, at once
};

// Standard error, the context's timers and this machine's clock.
DaemonServices os_services(boost::asio::io_context& context, std::function<uint64_t()> disk_bytes);

// Serves until SIGTERM or SIGINT; logs what goes wrong. Once per process.
ServerExit run_server(const ServerOptions& options);

// Parses the arguments (without the program name) and serves. Returns the exit code.
int server_main(const std::vector<std::string>& arguments);

}  // namespace assay::raft
