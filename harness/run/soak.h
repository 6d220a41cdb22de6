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

namespace assay {

struct Checked;

class Soak {
 public:
  Soak(Loop& loop, Plan& plan, const RunFolder& folder, Console& console);
  ~Soak();  // ends a check

  // Changes the plan, and opens the segment's history.
  Result<void> begin_segment(HistoryWriter& writer);
  bool is_last() const { return record_.is_last; }
  int64_t fill_goal() const { return planner_.fill_goal(); }
  Nanos origin() const { return record_.age; }

  // The history must be flushed, and must not change meanwhile. False: the soak ends with it.
  void check_segment(Callback<bool> done);

 private:
  bool take(const Checked& checked);
  Result<void> set_aside();

  Loop& loop_;
  Plan& plan_;
  const RunFolder& folder_;
  Console& console_;
  SoakPlanner planner_{plan_};
  SoakRecord record_;
  int64_t keys_ = 0;
  bool was_undecided_ = false;
  int undecided_ = 0;
  std::atomic<bool> abandoned_ = false;
  std::thread checker_;
};

}  // namespace assay
