// Custom faults that kill or pause one server of a node, and leave its other processes alone.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace assay::exec {

enum class DaemonSignal : uint8_t { kKill, kStop };

// How a fault names the server that the description's "start" runs.
inline constexpr std::string_view kStartDaemon = "start";

// Commands with placeholders.
struct DaemonFaultCommands {
  std::vector<std::string> begin, end, verify;
};
DaemonFaultCommands daemon_fault_commands(std::string_view daemon, DaemonSignal signal);

// A command with placeholders, under the supervisor that those commands need. It exits as the
// server does, unless a fault killed that; it then starts it again when the fault ends.
std::vector<std::string> supervised(std::string_view daemon, std::vector<std::string> command);

}  // namespace assay::exec
