// Opens the clients of a segment's workloads, and has them replaced if they are stuck. On the
// Loop's thread.
#pragma once

#include "harness/run/live_cluster.h"
#include "harness/run/second_opinion.h"

namespace assay {

class SegmentClients {
 public:
  // The references must outlive it.
  SegmentClients(LiveCluster& cluster, const Plan& plan);

  // All but the nemesis. `place` is that of the workload: 0, or 1 + its index in Plan::beside.
  Runner::Ports ports(size_t place);
  void set_fill_stage(bool is_of_fill);
  void note_fault();
  bool is_in_doubt() const { return opinion_ && opinion_->is_deciding(); }
  void repeat_failed_reads(const std::function<void()>& done);

 private:
  // Here a worker is numbered among those of all workloads.
  void open(Worker worker, SecondOpinion::Program program, ClientPrograms::Opened done);
  bool ends_session(Worker worker, const Op& completion);
  const Plan& plan_of(Worker worker) const;
  const NodeInfo& node_of(Worker worker) const;

  LiveCluster& cluster_;
  const Plan& plan_;
  std::vector<std::shared_ptr<ValueSizes>> sizes_;  // by place
  std::unique_ptr<SecondOpinion> opinion_;          // null without client programs
};

}  // namespace assay
