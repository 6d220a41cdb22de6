// The daemon of assay-naive: a design, its HTTP API and its log lines.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "targets/stores/naive/server/options.h"
#include "targets/stores/raft/server/daemon.h"

namespace assay::naive {

// The clock, network and journal of one process.
class DaemonEnv {
 public:
  virtual ~DaemonEnv() = default;
  virtual int64_t now_ms() = 0;  // monotonic
  virtual void send(NodeId to, std::string message) = 0;
  // Both end the process if the disk fails.
  virtual void append(std::string_view record) = 0;
  virtual void sync() = 0;
};

// `records` are those that the journal holds. `options` and `env` must outlive the daemon.
std::unique_ptr<raft::Daemon> make_daemon(const ServerOptions& options, DaemonEnv& env,
                                          raft::DaemonServices services,
                                          const std::vector<std::string>& records);

}  // namespace assay::naive
