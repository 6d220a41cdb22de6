// LiveRun: one run on any backend: brings a cluster up, runs its segments, and takes everything
// down again, whatever happens. What it leaves is the history in the run folder.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>

#include "harness/console.h"
#include "harness/plan/plan.h"
#include "harness/run/follower.h"
#include "harness/run/interim_check.h"
#include "harness/run/runner.h"
#include "results/stored/store.h"

namespace assay {

struct Recorded {
  RunnerCounts counts;
  std::vector<RunnerCounts> counts_beside;  // as Plan::beside, once a segment has begun
  bool interrupted = false;  // SIGINT or SIGTERM
  bool impatient = false;    // a second one: the user wants no report
  bool past_deadline = false;
  std::optional<ProvenAnomaly> proof;    // --fail-fast ended the load
  std::optional<Error> failure;  // of the harness, the set-up, the environment
  Nanos duration;
  std::string lost_host;  // the node whose connection caused the failure, if any
};

class Soak;

class LiveRun {
 public:
  // The references must outlive the run. Afterwards the plan is that of its last cluster.
  // `beside` has a folder for each of Plan::beside.
  LiveRun(Plan& plan, const RunFolder& folder, Console& console, Tolerance tolerance = {},
          std::vector<RunFolder> beside = {});
  ~LiveRun();

  // The whole run, up to the end of its history. Blocks. Afterwards everything is stopped and
  // removed, unless the spec asks to leave it running.
  Recorded record();

  bool is_left_running() const;
  const std::set<int>& closed_nodes() const;  // those that ended in good order

  // Of a run that is left running: keeps it alive while `work` runs in a thread of its own, then
  // until SIGINT or SIGTERM, then takes it down. An error says what has failed since.
  Result<void> hold(std::function<void()> work);

 private:
  class Impl;

  Plan& plan_;
  const RunFolder& folder_;
  const std::vector<RunFolder> beside_;
  Console& console_;
  const Tolerance tolerance_;
  const std::unique_ptr<Soak> soak_;  // null in a plain run
  std::unique_ptr<Impl> impl_;        // the life of one cluster
};

}  // namespace assay
