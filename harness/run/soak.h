// Takes a soak from one segment to the next: checks the finished history, keeps its summary, and
// begins the next one in its place. On the Loop's thread, except for the check itself.
#pragma once

#include <atomic>
#include <thread>

#include "checkers/cluster/soak.h"
#include "harness/console.h"
#include "harness/plan/aging.h"
#include "harness/run/recorder.h"
#include "results/store.h"
#include "targets/api/connection.h"

namespace assay {

struct Checked;

class Soak {
 public:
  Soak(Loop& loop, Plan& plan, const RunFolder& folder, Console& console);
  ~Soak();  // ends a check

  // Changes the plan, and opens the segment's history.
  Result<void> begin_segment(HistoryWriter& writer);
  bool is_last() const;
  int64_t fill_goal() const { return planner_.fill_goal(); }
  Nanos origin() const { return record_.age; }

  // A segment that lost a host for a while proves no outage from then on, and is not the last.
  void note_connection(const std::string& node, ConnectionChange change);
  bool awaits_hosts() const { return !silent_hosts_.empty() || loop_.now() < links_resume_; }

  // The history must be flushed, and must not change meanwhile. False: the soak ends with it.
  void check_segment(Callback<bool> done);

 private:
  bool take(const Checked& checked, Nanos lost_at);
  Result<void> set_aside();

  Loop& loop_;
  Plan& plan_;
  const RunFolder& folder_;
  Console& console_;
  SoakPlanner planner_{plan_};
  SoakRecord record_;
  int64_t keys_ = 0;
  bool was_undecided_ = false;
  int undecided_ = 0, last_segments_ = 0;
  std::set<std::string> silent_hosts_;
  Nanos lost_at_ = kNever, links_resume_;
  std::atomic<bool> abandoned_ = false;
  std::thread checker_;
};

}  // namespace assay
