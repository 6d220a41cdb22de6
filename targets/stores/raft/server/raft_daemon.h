// The daemon of assay-raft: a replica, its HTTP API and its log lines.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "targets/stores/raft/server/api.h"
#include "targets/stores/raft/server/daemon.h"

namespace assay::raft {

// `random` supplies the incarnation, and the election seed if the options have none.
ReplicaOptions replica_options(const ServerOptions& options,
                               const std::function<uint64_t()>& random);

class RaftDaemon : public Daemon {
 public:
  // `options` and `env` must outlive it.
  RaftDaemon(const ServerOptions& options, DaemonServices services);
  ~RaftDaemon() override;
  RaftDaemon(const RaftDaemon&) = delete;
  RaftDaemon& operator=(const RaftDaemon&) = delete;

  // Recovers from the disk. After false, the reason is logged and the daemon must not be used.
  bool open(ReplicaOptions options, Env& env);
  const Replica& replica() const { return *replica_; }

  void handle(const HttpRequest& request, Responder respond) override;
  void on_message(std::string_view bytes) override { replica_->on_message(bytes); }
  std::chrono::milliseconds tick_interval() const override;
  void on_tick() override;
  void pump() override;

 private:
  void warn_of_canaries() const;
  void log_recovery() const;
  void log_changes();
  void log_snapshots();
  void log_transfer();
  void log_leader();

  const ServerOptions& options_;
  const DaemonServices services_;
  std::unique_ptr<Replica> replica_;
  std::unique_ptr<Api> api_;
  NodeId seen_leader_;
  Term seen_term_;
  uint64_t seen_streams_ = 0;
  uint64_t seen_snapshots_begun_ = 0;
  LogIndex seen_incoming_;
  NodeId seen_transferee_;
  Term seen_candidacy_;
};

}  // namespace assay::raft
