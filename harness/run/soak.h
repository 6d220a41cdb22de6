// Takes a soak from one segment to the next, and from one cluster to the next: it sums up each
// finished history in the header of the one that takes its place.
#pragma once

#include "checkers/cluster/soak.h"
#include "harness/console.h"
#include "harness/plan/aging.h"
#include "harness/run/live_run.h"
#include "targets/api/connection.h"

namespace assay {

// All times are those of the current cluster's loop.
class Soak {
 public:
  // The references must outlive it. The plan is that of the whole soak on its current cluster.
  Soak(const Plan& plan, const RunFolder& folder, const Tolerance& tolerance, Console& console);

  // Plans a segment, and opens its history.
  Result<Plan> begin_segment(HistoryWriter& writer, Nanos now);
  bool is_last() const;
  // False: the cluster ends with this segment.
  bool goes_on(const Checked& checked, bool is_cluster_sound);
  // Once a cluster is gone. Blocks until its hosts are free. True: a new one is due.
  bool outlives(const Recorded& recorded);

  // A segment that lost a host for a while proves no outage from then on, and is not the last.
  void note_connection(const std::string& node, ConnectionChange change, Nanos now);
  bool awaits_hosts(Nanos now) const { return !silent_hosts_.empty() || now < links_resume_; }

 private:
  Verdict segment_verdict(const Verdict& run) const;
  bool can_go_past(const Verdict& segment, const Checked& checked) const;
  void sum_up(Verdict segment, const History& history, bool ends_cluster);
  void keep_findings(const Verdict& segment);
  Result<void> set_aside();

  const Plan& plan_;
  const RunFolder& folder_;
  const Tolerance& tolerance_;
  Console& console_;
  std::optional<SoakPlanner> planner_;
  SoakRecord record_{.segment = 0};
  std::set<std::string> tested_;  // kinds of fault that took effect in a segment that decided
  int64_t keys_ = 0;
  bool has_single_fault_ = false;  // the segment has one that cannot be tried again
  bool is_notable_ = false, wants_new_cluster_ = false;
  int notable_ = 0, last_segments_ = 0, lost_clusters_ = 0;
  std::set<std::string> silent_hosts_;
  Nanos lost_at_ = kNever, links_resume_;
};

}  // namespace assay
