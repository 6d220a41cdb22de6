// Segment: one test on a live cluster, as a list of stages. On the Loop's thread.
#pragma once

#include "harness/run/action_audit.h"
#include "harness/run/failure_streaks.h"
#include "harness/run/fault_lanes.h"
#include "harness/run/interim_check.h"
#include "harness/run/live_cluster.h"
#include "harness/run/second_opinion.h"

namespace assay {

class Segment {
 public:
  // The references must outlive it. `history` is the file that its lines go to.
  Segment(LiveCluster& cluster, const Plan& plan, std::string history, const Tolerance& tolerance,
          Console& console);
  ~Segment() { cluster_.recorder().tap({}); }

  void run(std::function<void()> done);
  // What has not ended by now says nothing about the store. `done` follows once the faults under
  // way have returned, unless a stage of the fill is under way.
  void cut_short();

  void acted(const ActionCall& call);
  void proven(const ProvenAnomaly& proof);  // with --fail-fast, that ends the load

  const Plan& plan() const { return plan_; }
  Nanos deadline() const { return origin() + plan_.spec.deadline; }
  bool has_begun_load() const { return runner_ != nullptr; }
  bool has_failed() const;          // for certain, or it was cut short
  bool left_cluster_sound() const;  // so another segment can follow, whatever the verdict
  RunnerCounts counts() const { return runner_ ? runner_->counts() : RunnerCounts{}; }
  const std::optional<ProvenAnomaly>& proof() const { return proof_; }
  std::string activity() const;  // for the progress line

 private:
  struct Stage {
    const char* activity;
    void (Segment::*run)();
    void (Fill::*of_fill)(const Fill::Done&);  // instead; left out if there is no fill
  };
  enum class StoryPart : uint8_t { kLoad, kRecovery, kFinal };

  static std::span<const Stage> stages();
  void next_stage();
  Nanos origin() const;

  void play();
  void await_restarts();
  void await_convergence();
  void compare_replicas();
  void call_actions();
  void read_after_actions();

  void enter(std::string_view phase);
  bool load_is_over();
  void see(const Op& line);
  void ask_whether_blocked();
  void open_client(Worker worker, ClientPrograms::Opened done);
  const NodeInfo& node_of(Worker worker) const;
  Runner::Ports ports();

  LiveCluster& cluster_;
  const Plan& plan_;
  const std::string history_;
  const Tolerance& tolerance_;
  Console& console_;
  Loop& loop_ = cluster_.loop();
  Observer& observer_ = *cluster_.observer();
  const Nanos gap_max_;
  std::function<void()> done_;
  int stage_ = -1;
  Nanos stage_began_, fill_time_;  // the latter of the stages that have ended

  std::unique_ptr<FaultLanes> lanes_;
  std::unique_ptr<SecondOpinion> second_opinion_;  // null without client programs
  std::unique_ptr<Runner> runner_;
  ActionAudit actions_{loop_, plan_, [this] { return has_failed(); }};
  StoryPart part_ = StoryPart::kLoad;
  Nanos load_due_end_ = kNever, phase_began_;

  FailureStreaks streaks_;
  InterimCheck check_{loop_, plan_.is_simulated()};
  Nanos next_check_;
  std::optional<ProvenAnomaly> proof_;
  bool is_blocked_ = false, has_diverged_ = false, ended_by_crash_ = false, is_cut_short_ = false;
};

}  // namespace assay
