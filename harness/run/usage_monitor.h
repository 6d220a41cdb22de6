// UsageMonitor: records the CPU time and memory of servers, driver and client programs as `usage`
// lines, from its construction on, and the servers' descriptors and disk use. On the Loop's thread.
#pragma once

#include <map>
#include <memory>

#include "harness/plan/plan.h"
#include "harness/run/recorder.h"

namespace assay {

class NodeCluster;

class UsageMonitor {
 public:
  // `cluster` is null if the run starts no nodes.
  UsageMonitor(Loop& loop, Recorder& recorder, const Plan& plan, NodeCluster* cluster);
  ~UsageMonitor() { *alive_ = false; }

  void finish();  // takes a last sample

 private:
  void sample();
  void sample_node(int node);
  void sample_disk(int node);

  Loop& loop_;
  Recorder& recorder_;
  const Plan& plan_;
  NodeCluster* cluster_;
  const bool lists_disks_;
  int64_t samples_ = 0;
  std::map<int, int64_t> disk_bytes_;  // by node, until its next line
  bool finished_ = false;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

// CPU time so far: of the calling thread, and of the target's clients outside it.
Nanos driver_thread_cpu();
Nanos clients_cpu(Loop& loop, const Plan& plan, const NodeCluster* cluster);

}  // namespace assay
