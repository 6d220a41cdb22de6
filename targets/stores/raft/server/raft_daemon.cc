#include "targets/stores/raft/server/raft_daemon.h"

#include <algorithm>
#include <utility>

namespace assay::raft {
namespace {

constexpr int kTicksPerHeartbeat = 5;

std::chrono::milliseconds tick_of(const ServerOptions& options) {
  return std::chrono::milliseconds(std::max(1, options.heartbeat_ms / kTicksPerHeartbeat));
}

template <typename T>
bool note_change(T& seen, T now) {
  return std::exchange(seen, now) != now;
}

}  // namespace

ReplicaOptions replica_options(const ServerOptions& options,
                               const std::function<uint64_t()>& random) {
  const int tick = static_cast<int>(tick_of(options).count());
  ReplicaOptions replica;
  replica.raft.id = options.id();
  for (const MemberAddress& member : options.cluster) replica.raft.voters.push_back(member.id);
  replica.raft.heartbeat_ticks = std::max(1, options.heartbeat_ms / tick);
  replica.raft.election_ticks_min = options.election_ms_min / tick;
  replica.raft.election_ticks_max = options.election_ms_max / tick;
  const uint64_t seed = options.seed != 0 ? options.seed : random();
  replica.raft.seed = election_seed(seed, options.id());
  replica.incarnation = random();
  replica.segment_bytes = options.segment_bytes;
  replica.snapshot_entries = options.snapshot_entries;
  replica.snapshot_keep_entries = options.snapshot_keep;
  replica.stream.chunk_bytes = options.snapshot_chunk_bytes;
  replica.raft.append_entries_max = options.append_entries;
  replica.raft.append_bytes_max = options.append_bytes;
  replica.pending_requests_max = options.pending_requests_max;
  replica.canary = options.canary;
  return replica;
}

RaftDaemon::RaftDaemon(const ServerOptions& options, DaemonServices services)
    : options_(options), services_(std::move(services)) {}

// The replica goes first, with the responders of the clients that still wait.
RaftDaemon::~RaftDaemon() { replica_.reset(); }

bool RaftDaemon::open(ReplicaOptions options, Env& env) {
  warn_of_canaries();
  options.wall_ms = [this] { return services_.wall_ms() + options_.clock_offset_ms; };
  options.on_applied = [this, also = options.on_applied](const Entry& entry,
                                                         const kv::Service& service) {
    if (also) also(entry, service);
    if (api_) api_->store_changed();
  };
  options.on_installed = [this, also = options.on_installed](LogIndex index,
                                                             const kv::Service& service) {
    if (also) also(index, service);
    services_.log("installed a snapshot that ends with entry " + std::to_string(index.value) +
                  ", from " + api_->name_of(replica_->core().leader()));
    api_->store_changed();
  };
  std::string error;
  replica_ = Replica::open(std::move(options), env, error);
  if (!replica_) {
    services_.log("cannot use the log: " + error);
    return false;
  }
  api_ = std::make_unique<Api>(services_.defer, options_, *replica_, services_.disk_bytes);
  log_recovery();
  return true;
}

void RaftDaemon::handle(const HttpRequest& request, Responder respond) {
  api_->handle(request, std::move(respond));
}

std::chrono::milliseconds RaftDaemon::tick_interval() const { return tick_of(options_); }

void RaftDaemon::on_tick() {
  replica_->on_tick();
  log_changes();
}

void RaftDaemon::pump() {
  replica_->pump();
  log_changes();
}

void RaftDaemon::warn_of_canaries() const {
  const std::pair<bool, const char*> canaries[] = {
      {options_.canary.wrong_local_reads_from_any_node, "serves reads from its local state"},
      {options_.canary.wrong_acknowledge_before_commit,
       "acknowledges writes before a majority has them"},
      {options_.canary.wrong_acknowledge_from_process_buffer,
       "acknowledges writes before they are on disk"},
      {options_.canary.wrong_acknowledge_without_sync,
       "acknowledges writes before they are synced"},
      {options_.canary.wrong_forget_term_and_vote, "forgets its term and vote when it exits"},
      {options_.canary.wrong_read_without_quorum, "serves reads without confirming its leadership"},
      {options_.canary.wrong_watch_from_now, "ignores the start revision of every watch"},
      {options_.canary.service.wrong_ignore_guards, "ignores the conditions of conditional writes"},
      {options_.canary.service.token != kv::TokenKind::kRevision,
       "returns version tokens that are not revisions"},
  };
  for (const auto& [on, what] : canaries) {
    if (on)
      services_.log(std::string("UNSAFE: this node is a deliberately broken negative control: "
                                "it ") +
                    what);
  }
}

void RaftDaemon::log_recovery() const {
  const ReplicaStatus status = replica_->status();
  services_.log("started: version " ASSAY_VERSION ", " + std::to_string(status.last_index.value) +
                " entries, " + std::to_string(status.snapshot.value) + " in a snapshot, term " +
                std::to_string(status.term.value) + ", clients on " + options_.client.to_string());
  if (replica_->marks().count(ReplicaMark::kTornTailCut) > 0) {
    services_.log("truncated an incomplete write at the end of the log");
  }
  if (replica_->marks().count(ReplicaMark::kSnapshotDamaged) > 0) {
    services_.log("skipped a damaged snapshot; recovered from an older one and the log");
  }
}

void RaftDaemon::log_changes() {
  log_snapshots();
  log_transfer();
  log_leader();
  const Core& core = replica_->core();
  if (core.role() == Role::kCandidate && note_change(seen_candidacy_, core.term()))
    services_.log("stands for election in term " + std::to_string(core.term().value));
}

void RaftDaemon::log_snapshots() {
  const ReplicaMarks& marks = replica_->marks();
  if (note_change(seen_snapshots_begun_, replica_->snapshots_begun()))
    services_.log("taking a snapshot");
  if (note_change(seen_streams_, marks.count(ReplicaMark::kSnapshotStreamed)))
    services_.log("sending a snapshot to a lagging node");
  if (note_change(seen_incoming_, replica_->incoming_snapshot()) && seen_incoming_.value > 0)
    services_.log("receiving a snapshot");
}

void RaftDaemon::log_transfer() {
  const Core& core = replica_->core();
  if (!note_change(seen_transferee_, core.transferee())) return;
  if (core.transferee()) {
    services_.log("transferring leadership to " + api_->name_of(core.transferee()));
  } else if (core.role() == Role::kLeader) {
    services_.log("gave up a leadership transfer");
  }
}

void RaftDaemon::log_leader() {
  const Core& core = replica_->core();
  if (core.leader() == seen_leader_ && (core.term() == seen_term_ || !core.leader())) return;
  const std::string term = " term " + std::to_string(core.term().value);
  const bool led = seen_leader_ == core.id();
  seen_leader_ = core.leader();
  seen_term_ = core.term();
  if (seen_leader_ == core.id()) {
    services_.log("leads" + term);
  } else if (seen_leader_) {
    services_.log("follows " + api_->name_of(seen_leader_) + " in" + term);
  } else {
    services_.log((led ? "stepped down," : "has no leader,") + term);
  }
}

}  // namespace assay::raft
