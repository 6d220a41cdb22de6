#include "targets/adapters/raft_target.h"

#include <algorithm>
#include <cstring>

#include "checkers/claims/claims.h"
#include "checkers/base/option_role.h"
#include "checkers/base/rng.h"
#include "targets/adapters/bundled_target.h"
#include "targets/adapters/operator_action.h"
#include "targets/adapters/raft_transfer.h"
#include "targets/stores/kv/service/validate.h"

namespace assay {
namespace {

constexpr const char* kRaftServer = "assay-raft";
// The store limits whole requests; 1 KiB is left for the key, a guard and the encoding.
constexpr int64_t kValueBytesMax = kv::kRequestBytesMax - 1024;

struct RaftSettings {
  int64_t heartbeat_ms = 50;
  int64_t election_ms_min = 300;
  int64_t election_ms_max = 600;
  int64_t snapshot_entries = 10'000;
  int64_t snapshot_keep = 5'000;
  int64_t segment_bytes = 16 << 20;
  std::string first_leader;         // a node's name; empty: whoever is first
  std::vector<std::string> flags;   // of assay-raft, besides
  std::string token_kind;           // empty: the policy's
  int64_t clock_offset_ms_max = 0;  // each node's clock is off by at most so much
};

struct Canary {
  const char* option;
  const char* flag;
  const char* summary;
};
constexpr Canary kCanaries[] = {
    {"local-reads", "--unsafe-canary-local-reads", "any node serves reads from its local state"},
    {"early-ack", "--unsafe-canary-early-ack", "writes are acknowledged before they are committed"},
    {"buffered-ack", "--unsafe-canary-buffered-ack",
     "records count as durable while still in a process buffer"},
    {"unsynced-ack", "--unsafe-canary-unsynced-ack",
     "records count as durable once they are written, before they are synced"},
    {"watch-from-now", "--unsafe-canary-watch-from-now",
     "every watch ignores its start revision"},
};

class RaftTarget : public BundledTarget, CustomFaults {
 public:
  RaftTarget(const RaftPolicy& policy, RaftSettings settings, uint64_t seed)
      : BundledTarget(kRaftServer), policy_(policy), settings_(std::move(settings)), seed_(seed) {
    if (policy.offers_transfer) abilities_.custom_faults = this;
    if (const auto chosen = find_sound_kv_tokens(settings_.token_kind)) {
      policy_.client.tokens = *chosen;
      policy_.orderable = *chosen == KvTokens::kRevision;
    }
  }

  std::string_view name() const override { return policy_.name; }
  Claims claims() const override {
    return {.quorum_reads = true,
            .orderable = policy_.orderable,
            .token_kind = settings_.token_kind,
            .watch = kv_client_watches(policy_.client.tokens),
            .election_timeout_min = milliseconds(settings_.election_ms_min),
            .clock = ClockSkew::kHook,
            .value_bytes_max = kValueBytesMax,
            .damage = {{"wal-*", {Damage::kFlip, Damage::kZero, Damage::kStale}},
                       {"snap-????????????????????",
                        {Damage::kFlip, Damage::kZero, Damage::kStale, Damage::kTruncate, Damage::kMissing},
                        false}},
            .posix_names = true,
            .tolerates_send_only = true,
            .api = kv_api_features(policy_.client.tokens)};
  }

 private:
  KvClientOptions client_options() const override { return policy_.client; }

  std::vector<OwnFault> faults() const override {
    return {operator_action("transfer", "the leader hands its leadership to a follower", "leader")};
  }
  FaultCommands fault_commands(const std::string& /*kind*/, const Layout& layout,
                               const NodeInfo& node) const override {
    const Nanos timeout = std::max(seconds(1), milliseconds(3 * settings_.election_ms_max));
    return {.may_exit = false,
            .request = [nodes = layout.nodes, from = node.index, timeout](Loop& loop, Callback<std::string> done) {
              transfer_raft_leadership(loop, nodes, from, timeout, std::move(done));
            }};
  }

  std::vector<std::string> server_flags(const NodeInfo& node) const override {
    std::vector<std::string> flags{
        "--heartbeat-ms=" + std::to_string(settings_.heartbeat_ms),
        "--election-timeout-ms=" + election_timeout(node),
        "--snapshot-entries=" + std::to_string(settings_.snapshot_entries),
        "--snapshot-keep=" + std::to_string(settings_.snapshot_keep),
        "--segment-bytes=" + std::to_string(settings_.segment_bytes),
        "--seed=" + std::to_string(seed_ * 64 + static_cast<uint64_t>(node.index) + 1)};
    if (settings_.clock_offset_ms_max > 0)
      flags.push_back("--clock-offset-ms=" + std::to_string(clock_offset_ms(node)));
    flags.insert(flags.end(), settings_.flags.begin(), settings_.flags.end());
    return flags;
  }

  // Where one is to lead first, all others wait longer than it does.
  std::string election_timeout(const NodeInfo& node) const {
    const bool waits = !settings_.first_leader.empty() && settings_.first_leader != node.name;
    const bool leads = settings_.first_leader == node.name;
    const int64_t min = waits ? settings_.election_ms_max : settings_.election_ms_min;
    const int64_t max = waits   ? 2 * settings_.election_ms_max
                        : leads ? settings_.election_ms_min
                                : settings_.election_ms_max;
    return std::to_string(min) + "-" + std::to_string(max);
  }
  int64_t clock_offset_ms(const NodeInfo& node) const {
    const int64_t max = settings_.clock_offset_ms_max;
    return Rng(seed_).stream("clock-offset").stream(node.name).between(-max, max);
  }

  RaftPolicy policy_;
  RaftSettings settings_;
  uint64_t seed_;
};

void set(RaftSettings& settings, SettingsReader& reader, const std::string& name) {
  const std::string text = reader.text(name);
  const auto* canary = std::ranges::find(kCanaries, name, &Canary::option);
  if (canary != std::end(kCanaries)) {
    if (reader.flag(name)) settings.flags.push_back(canary->flag);
  } else if (name == "heartbeat-ms") {
    settings.heartbeat_ms = reader.number(name, 1, 60'000, "milliseconds from 1 to 60000");
  } else if (name == "first-leader") {
    if (!text.empty() && (text[0] != 'n' || !parse_integer(text.substr(1), 1))) reader.expected(name, "a node such as n1");
    settings.first_leader = text;
  } else if (name == "token") {
    settings.token_kind = reader.one_of(name, sound_kv_tokens());
  } else if (name == "snapshot-entries" || name == "snapshot-keep") {
    (name == "snapshot-keep" ? settings.snapshot_keep : settings.snapshot_entries) =
        reader.number(name, 0, 1'000'000'000, "entries from 0 to 1000000000");
  } else if (name == "segment-bytes") {
    settings.segment_bytes = reader.number(name, 4096, 1 << 30, "bytes from 4096 to 1073741824");
  } else if (name == "append-entries" || name == "append-bytes" || name == "snapshot-chunk-bytes") {
    reader.number(name, 1, 1 << 20, "a number from 1 to 1048576");
    settings.flags.push_back("--" + name + "=" + text);
  } else if (name == "clock-offset-ms") {
    settings.clock_offset_ms_max = reader.number(name, 0, 86'400'000, "milliseconds from 0 to 86400000");
  } else {
    const size_t dash = text.find('-');
    const auto low = parse_integer(text.substr(0, dash), 1, 600'000);
    const auto high = dash == std::string::npos ? low : parse_integer(text.substr(dash + 1), 1, 600'000);
    if (!low || !high || *low > *high) return reader.expected(name, "a range of milliseconds such as 300-600");
    settings.election_ms_min = *low;
    settings.election_ms_max = *high;
  }
}

Result<std::unique_ptr<Target>> make(const RaftPolicy& policy, const TargetSettings& given,
                                     uint64_t seed) {
  RaftSettings settings;
  settings.flags = policy.flags;
  SettingsReader reader(policy.name, given);
  for (const auto& [option, text] : given) set(settings, reader, option);
  if (reader.mistake()) return *reader.mistake();
  if (settings.election_ms_min < 2 * settings.heartbeat_ms) {
    return input_error(policy.name + ".election-timeout-ms: expected at least twice " +
                       policy.name + ".heartbeat-ms");
  }
  return std::unique_ptr<Target>(std::make_unique<RaftTarget>(policy, std::move(settings), seed));
}

}  // namespace

TargetInfo raft_target_as(RaftPolicy policy) {
  using enum OptionRole;
  TargetInfo info{
      .name = policy.name,
      .summary = policy.summary,
      .options = {{.name = "heartbeat-ms", .fallback = "50", .summary = "leader heartbeat interval",
                   .swarm = {"30", "50", "75"}, .roles = {{kFastElections, {"30"}}}},
                  {.name = "election-timeout-ms", .fallback = "300-600",
                   .summary = "range of each node's random election timeout",
                   .swarm = {"150-300", "300-600", "300-320", "600-1200"},
                   .roles = {{kFastElections, {"150-300"}}, {kSlowElections, {"1000-1500"}}}},
                  {"first-leader", "", "initial leader, such as n1"},
                  {.name = "snapshot-entries", .fallback = "10000",
                   .summary = "applied entries between snapshots; 0 disables snapshots",
                   .swarm = {"0", "5", "50", "500", "10000"}, .stress = {"25", "80", "200"},
                   .roles = {{kFrequentSnapshots, {"25"}}, {kEmptyLog, {"1"}}, {kSmallStorage, {"500"}}}},
                  {.name = "snapshot-keep", .fallback = "5000",
                   .summary = "log entries retained after a snapshot",
                   .swarm = {"0", "5", "50", "5000"}, .stress = {"5", "100", "400", "1000"},
                   .roles = {{kFrequentSnapshots, {"5"}}, {kEmptyLog, {"0"}}, {kSmallStorage, {"100"}}}},
                  {.name = "segment-bytes", .fallback = "16777216",
                   .summary = "size at which the log starts a new segment",
                   .swarm = {"4096", "65536", "16777216"}, .stress = {"4096", "16384"},
                   .roles = {{kSmallSegments, {"4096"}}}, .changeable = {"1048576", "16777216"}},
                  {.name = "snapshot-chunk-bytes", .fallback = "262144",
                   .summary = "size of a snapshot chunk", .stress = {"1024", "4096", "65536"},
                   .roles = {{kSmallChunks, {"256"}}}, .changeable = {"65536", "262144", "524288"}},
                  {.name = "append-entries", .fallback = "4096",
                   .summary = "maximum entries in one append message", .stress = {"1", "4", "64"},
                   .roles = {{kSmallBatches, {"1"}}}},
                  {"append-bytes", "1048576", "maximum payload of one append message", false, {},
                   {"512", "4096", "65536"}}},
      .workload = policy.workload,
      .demo = true,
      .simulated_disk = true,
      .base = "raft"};
  if (policy.clock_offset_ms_max >= 0) {
    info.options.push_back({"clock-offset-ms", std::to_string(policy.clock_offset_ms_max),
                            "maximum random offset of each node's clock"});
  }
  if (policy.client.tokens == KvTokens::kRevision) {
    info.token_kinds = sound_kv_tokens();
    info.options.push_back(kv_token_option());
  }
  info.make = [policy = std::move(policy)](const TargetSettings& given, uint64_t seed) {
    return make(policy, given, seed);
  };
  return info;
}

TargetInfo raft_target() {
  TargetInfo info =
      raft_target_as({.name = "raft", .summary = "the demo store, which uses Raft (assay-raft)", .offers_transfer = true});
  info.planted_bugs = true;
  for (const Canary& canary : kCanaries)
    info.options.push_back({canary.option, "false", canary.summary, true});
  return info;
}

}  // namespace assay
