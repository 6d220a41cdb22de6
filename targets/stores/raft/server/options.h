// What assay-raft is told on its command line.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "targets/stores/raft/core/types.h"
#include "targets/stores/raft/replica/replica.h"
#include "targets/stores/raft/server/command_line.h"

namespace assay::raft {

struct Endpoint {
  std::string address;  // numeric
  int port = 0;

  std::string to_string() const;
};

struct MemberAddress {
  NodeId id;  // its place, from 1, when the members are sorted by name
  std::string name;
  Endpoint peer;
};

struct ServerOptions {
  std::string name;
  std::string data;  // folder
  Endpoint client;
  Endpoint peer;
  std::vector<MemberAddress> cluster;  // sorted by name; this node is one of them
  int heartbeat_ms = 50;
  int election_ms_min = 300;
  int election_ms_max = 600;
  uint64_t seed = 0;  // of the election time-outs; 0: drawn at the start
  size_t segment_bytes = 16 << 20;
  uint64_t snapshot_entries = 10'000;
  uint64_t snapshot_keep = 5'000;
  size_t snapshot_chunk_bytes = StreamLimits{}.chunk_bytes;
  size_t append_entries = Config{}.append_entries_max;
  size_t append_bytes = Config{}.append_bytes_max;
  size_t pending_requests_max = 10'000;
  int watch_progress_ms = 500;
  Canary canary;
  int64_t clock_offset_ms = 0;  // of this node's wall clock, for tokens that are times

  NodeId id() const;
  // The same for all nodes that were given the same names.
  uint64_t cluster_id() const;
};

// Differs between members, whether they were given the same seed or consecutive ones.
uint64_t election_seed(uint64_t seed, NodeId id);

// The arguments without the program's name. They are "--name value" or "--name=value".
std::variant<ServerOptions, HelpWanted, BadOption> parse_options(
    const std::vector<std::string>& arguments);
// For a server that takes the flags of `command` in addition to those of assay-raft.
std::variant<ServerOptions, HelpWanted, BadOption> parse_options(
    const std::vector<std::string>& arguments, CommandLine command);

}  // namespace assay::raft
