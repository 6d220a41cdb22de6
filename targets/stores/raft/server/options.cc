#include "targets/stores/raft/server/options.h"

#include <algorithm>
#include <charconv>
#include <functional>
#include <optional>

#include "targets/stores/kv/service/hash.h"

namespace assay::raft {
namespace {

constexpr std::string_view kHelp =
    R"(assay-raft: one node of a replicated key-value store (Raft) that speaks etcd v3's JSON API

usage: assay-raft --name n1 --data DIR --client ADDR:PORT --peer ADDR:PORT --cluster n1=ADDR:PORT,...

  --name NAME                 this node's name; must be listed in --cluster
  --data DIR                  data directory; created if missing
  --client ADDR:PORT          listen address for clients (HTTP)
  --peer ADDR:PORT            listen address for peers
  --cluster NAME=ADDR:PORT,...  all nodes with their --peer addresses, the same list on each
  --heartbeat-ms N            leader heartbeat interval (50)
  --election-timeout-ms MIN-MAX  random in this range; MIN at least twice the heartbeat (300-600)
  --seed N                    random seed for election timeouts (random)
  --segment-bytes N           size at which the log starts a new segment (16777216)
  --snapshot-entries N        applied entries between snapshots, which compact the log;
                              0 disables snapshots (10000)
  --snapshot-keep N           log entries retained after a snapshot; a node that lags further
                              is sent the snapshot (5000)
  --snapshot-chunk-bytes N    snapshots are written and sent in chunks of about this size (262144)
  --append-entries N          maximum entries in one append message (4096)
  --append-bytes N            maximum payload of one append; a single entry may exceed it (1048576)
  --pending-requests-max N    maximum pending requests; more are rejected (10000)
  --watch-progress-ms N       interval of progress notifications, if a watch asks for them (500)
  --help, --version

Addresses are numeric: 127.0.0.1:2379, [::1]:2379. It runs in the foreground and logs to standard
error; SIGTERM or SIGINT stops it.

Negative controls (deliberate bugs that a test must detect); never use them with real data:
  --unsafe-canary-local-reads     any node serves reads from its local state
  --unsafe-canary-early-ack       the leader acknowledges a write before a majority has it
  --unsafe-canary-unsynced-ack    a write is acknowledged before it is synced to the disk
  --unsafe-canary-buffered-ack    a write is acknowledged while still in a process buffer
  --unsafe-canary-forgotten-vote  term and vote are not written to the disk
  --unsafe-canary-unchecked-leader-reads  the leader serves reads without confirming its leadership
  --unsafe-canary-watch-from-now  every watch ignores its start revision
  --unsafe-canary-ignored-guards  a transaction's comparisons with mod_revision always hold
  --unsafe-canary-token content-hash|key-counter|wall-clock  replaces mod_revision
  --clock-offset-ms N             offset of this node's clock, for wall-clock (0)

exit codes: 0 stopped by a signal, 1 could not start (port, folder), 2 bad arguments,
            3 the log is damaged or belongs to another node, 4 the disk failed while running

  curl http://127.0.0.1:2379/v3/kv/put -d '{"key":"Zm9v","value":"YmFy"}'
  curl http://127.0.0.1:2379/v3/kv/range -d '{"key":"Zm9v"}'
  curl -N http://127.0.0.1:2379/v3/watch -d '{"create_request":{"key":"Zm9v","start_revision":2}}'
  curl http://127.0.0.1:2379/assay/status
)";

std::optional<uint64_t> number_in(std::string_view text, uint64_t least, uint64_t most) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  if (number < least || number > most) return std::nullopt;
  return number;
}

std::optional<Endpoint> endpoint_of(std::string_view text) {
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return std::nullopt;
  const auto port = number_in(text.substr(colon + 1), 1, 65535);
  if (!port) return std::nullopt;
  std::string_view address = text.substr(0, colon);
  if (address.starts_with('[') && address.ends_with(']')) {
    address = address.substr(1, address.size() - 2);
  }
  return Endpoint{std::string(address), static_cast<int>(*port)};
}

std::string set_number(std::string_view text, uint64_t least, uint64_t most,
                       const std::function<void(uint64_t)>& set) {
  const auto number = number_in(text, least, most);
  if (!number) {
    return "a whole number from " + std::to_string(least) + " to " + std::to_string(most);
  }
  set(*number);
  return "";
}

std::string set_endpoint(std::string_view text, Endpoint& endpoint) {
  const auto parsed = endpoint_of(text);
  if (!parsed) return "ADDRESS:PORT";
  endpoint = *parsed;
  return "";
}

std::string set_range(std::string_view text, int& min, int& max) {
  const size_t dash = text.find('-');
  const auto low = number_in(text.substr(0, dash), 1, 3'600'000);
  const auto high = dash == std::string_view::npos
                        ? std::nullopt
                        : number_in(text.substr(dash + 1), low.value_or(1), 3'600'000);
  if (!low || !high) return "MIN-MAX in milliseconds";
  min = static_cast<int>(*low);
  max = static_cast<int>(*high);
  return "";
}

std::string set_cluster(std::string_view text, std::vector<MemberAddress>& cluster) {
  cluster.clear();
  while (true) {
    const std::string_view member = text.substr(0, text.find(','));
    const size_t equals = member.find('=');
    if (equals == std::string_view::npos || equals == 0) return "NAME=ADDRESS:PORT,...";
    const auto endpoint = endpoint_of(member.substr(equals + 1));
    if (!endpoint) return "NAME=ADDRESS:PORT,...";
    cluster.push_back({NodeId{}, std::string(member.substr(0, equals)), *endpoint});
    if (member.size() == text.size()) break;
    text.remove_prefix(member.size() + 1);
  }
  std::sort(cluster.begin(), cluster.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  for (size_t i = 0; i < cluster.size(); ++i) {
    if (i > 0 && cluster[i].name == cluster[i - 1].name) return "each name once";
    cluster[i].id = NodeId{i + 1};
  }
  return "";
}

std::string set_text(std::string_view text, std::string& out) {
  if (text.empty()) return "a non-empty value";
  out = text;
  return "";
}

std::string set_token(std::string_view text, kv::TokenKind& token) {
  if (text == "content-hash") {
    token = kv::TokenKind::kContentHash;
  } else if (text == "key-counter") {
    token = kv::TokenKind::kKeyCounter;
  } else if (text == "wall-clock") {
    token = kv::TokenKind::kWallClock;
  } else {
    return "content-hash, key-counter or wall-clock";
  }
  return "";
}

std::string set_offset(std::string_view text, int64_t& offset_ms) {
  const bool behind = text.starts_with('-');
  const std::string wrong = set_number(text.substr(behind ? 1 : 0), 0, 86'400'000, [&](uint64_t n) {
    offset_ms = static_cast<int64_t>(n) * (behind ? -1 : 1);
  });
  return wrong.empty() ? "" : "milliseconds from -86400000 to 86400000";
}

std::vector<ValueFlag> flags_for(ServerOptions& o) {
  return {
      {"--name", true, [&](auto v) { return set_text(v, o.name); }},
      {"--data", true, [&](auto v) { return set_text(v, o.data); }},
      {"--client", true, [&](auto v) { return set_endpoint(v, o.client); }},
      {"--peer", true, [&](auto v) { return set_endpoint(v, o.peer); }},
      {"--cluster", true, [&](auto v) { return set_cluster(v, o.cluster); }},
      {"--heartbeat-ms", false,
       [&](auto v) {
         return set_number(v, 1, 60'000, [&](uint64_t n) { o.heartbeat_ms = static_cast<int>(n); });
       }},
      {"--election-timeout-ms", false,
       [&](auto v) { return set_range(v, o.election_ms_min, o.election_ms_max); }},
      {"--seed", false,
       [&](auto v) { return set_number(v, 1, UINT64_MAX, [&](uint64_t n) { o.seed = n; }); }},
      {"--segment-bytes", false,
       [&](auto v) {
         return set_number(v, 4096, uint64_t{1} << 40, [&](uint64_t n) { o.segment_bytes = n; });
       }},
      {"--snapshot-entries", false,
       [&](auto v) {
         return set_number(v, 0, uint64_t{1} << 40, [&](uint64_t n) { o.snapshot_entries = n; });
       }},
      {"--snapshot-keep", false,
       [&](auto v) {
         return set_number(v, 0, uint64_t{1} << 40, [&](uint64_t n) { o.snapshot_keep = n; });
       }},
      {"--snapshot-chunk-bytes", false,
       [&](auto v) {
         return set_number(v, 1, 1 << 20, [&](uint64_t n) { o.snapshot_chunk_bytes = n; });
       }},
      {"--append-entries", false,
       [&](auto v) {
         return set_number(v, 1, 1 << 20, [&](uint64_t n) { o.append_entries = n; });
       }},
      {"--append-bytes", false,
       [&](auto v) {
         return set_number(v, 1, 1 << 20, [&](uint64_t n) { o.append_bytes = n; });
       }},
      {"--pending-requests-max", false,
       [&](auto v) {
         return set_number(v, 1, 1'000'000, [&](uint64_t n) { o.pending_requests_max = n; });
       }},
      {"--watch-progress-ms", false,
       [&](auto v) {
         return set_number(v, 10, 3'600'000,
                           [&](uint64_t n) { o.watch_progress_ms = static_cast<int>(n); });
       }},
      {"--unsafe-canary-token", false,
       [&](auto v) { return set_token(v, o.canary.service.token); }},
      {"--clock-offset-ms", false, [&](auto v) { return set_offset(v, o.clock_offset_ms); }},
  };
}

std::vector<SwitchFlag> switches_for(Canary& c) {
  return {
      {"--unsafe-canary-local-reads", &c.wrong_local_reads_from_any_node},
      {"--unsafe-canary-early-ack", &c.wrong_acknowledge_before_commit},
      {"--unsafe-canary-buffered-ack", &c.wrong_acknowledge_from_process_buffer},
      {"--unsafe-canary-forgotten-vote", &c.wrong_forget_term_and_vote},
      {"--unsafe-canary-unchecked-leader-reads", &c.wrong_read_without_quorum},
      {"--unsafe-canary-unsynced-ack", &c.wrong_acknowledge_without_sync},
      {"--unsafe-canary-watch-from-now", &c.wrong_watch_from_now},
      {"--unsafe-canary-ignored-guards", &c.service.wrong_ignore_guards},
  };
}

std::string contradiction_in(const ServerOptions& options) {
  if (options.election_ms_min < 2 * options.heartbeat_ms) {
    return "--election-timeout-ms: the minimum must be at least twice --heartbeat-ms";
  }
  if (!options.id()) return "--name: " + options.name + " is not listed in --cluster";
  return "";
}

}  // namespace

std::string Endpoint::to_string() const {
  const bool v6 = address.find(':') != std::string::npos;
  return (v6 ? '[' + address + ']' : address) + ':' + std::to_string(port);
}

NodeId ServerOptions::id() const {
  for (const MemberAddress& member : cluster) {
    if (member.name == name) return member.id;
  }
  return kNobody;
}

// Hasher(seed).add(id) would XOR the two, and so cancel an id that is part of the seed.
uint64_t election_seed(uint64_t seed, NodeId id) { return kv::Hasher().add(seed).add(id.value).value(); }

uint64_t ServerOptions::cluster_id() const {
  kv::Hasher hasher;
  for (const MemberAddress& member : cluster) hasher.add(member.name);
  return hasher.value();
}

std::variant<ServerOptions, HelpWanted, BadOption> parse_options(
    const std::vector<std::string>& arguments) {
  return parse_options(arguments, {.program = "assay-raft", .help = kHelp});
}

std::variant<ServerOptions, HelpWanted, BadOption> parse_options(
    const std::vector<std::string>& arguments, CommandLine command) {
  ServerOptions options;
  for (ValueFlag& flag : flags_for(options)) command.flags.push_back(std::move(flag));
  for (const SwitchFlag& flag : switches_for(options.canary)) command.switches.push_back(flag);
  if (const auto early = parse_command_line(command, arguments)) {
    if (const auto* help = std::get_if<HelpWanted>(&*early)) return *help;
    return std::get<BadOption>(*early);
  }
  if (std::string wrong = contradiction_in(options); !wrong.empty()) return BadOption{wrong};
  return options;
}

}  // namespace assay::raft
