// Segment: one test on a live cluster, as a list of stages. On the Loop's thread.
#pragma once

#include "harness/run/action_audit.h"
#include "harness/run/failure_streaks.h"
#include "harness/run/fault_lanes.h"
#include "harness/run/interim_check.h"
#include "harness/run/segment_clients.h"
#include "harness/run/story.h"

namespace assay {

class Segment {
 public:
  // The references must outlive it. `history` is the file that its lines go to.
  Segment(LiveCluster& cluster, const Plan& plan, std::string history, const Tolerance& tolerance,
          Console& console);
  ~Segment();

  void run(std::function<void()> done);
  // What has not ended by now says nothing about the store. `done` follows once the faults under
  // way have returned, unless a stage of the fill is under way.
  void cut_short();

  void acted(const ActionCall& call);
  // With --fail-fast, only what completes its witness follows, unless it may be a known failure.
  void proven(const ProvenAnomaly& proof);

  const Plan& plan() const { return plan_; }
  Nanos deadline() const { return origin() + plan_.spec.deadline; }
  bool has_begun_load() const { return !runners_.empty(); }
  bool has_failed() const;          // for certain, or it was cut short
  bool left_cluster_sound() const;  // so another segment can follow, whatever the verdict
  // Of the first workload, or of that of Plan::beside[place - 1].
  RunnerCounts counts(size_t place = 0) const {
    return has_begun_load() ? runners_[place]->counts() : RunnerCounts{};
  }
  const std::optional<ProvenAnomaly>& proof() const { return proof_; }
  std::set<std::string> spared_restores() const { return actions_.spared_restores(); }
  std::string activity() const;  // for the progress line

 private:
  struct Stage {
    const char* activity;
    void (Segment::*run)();
    void (Fill::*of_fill)(const Fill::Done&);  // instead; left out if there is no fill
    bool completes_witness = false;            // so --fail-fast does not leave it out
  };
  enum class StoryPart : uint8_t { kLoad, kRecovery, kFinal };

  static std::span<const Stage> stages();
  void next_stage();
  Nanos origin() const;

  void play();
  void repeat_failed_reads();
  void await_restarts();
  void await_convergence();
  void compare_replicas();
  void check_before_audits();
  void call_actions();
  void read_after_actions();

  void enter(std::string_view phase);
  bool load_is_over();
  void see(const Op& line);
  void explain_first_failures(const Op& completion);
  void ask_whether_blocked();
  bool seeks_proof() const;
  bool fails_fast() const { return plan_.spec.fail_fast && (proof_ || is_blocked_); }
  void fail_fast(const ProvenAnomaly& proof);
  void ask_whether_known();
  void take_new_violation(const Result<Checked>& checked);
  const Plan& plan_at(size_t place) const { return place == 0 ? plan_ : plan_.beside[place - 1]; }
  std::unique_ptr<Runner> make_runner(size_t place);
  StoryParts story_parts(size_t place);
  // Runs what it gives for each workload, if anything, and then the next stage.
  void run_workloads(const std::function<Gen(size_t place)>& generator);
  void ask_again();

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
  SegmentClients clients_{cluster_, plan_};
  Company company_{plan_};
  std::vector<std::unique_ptr<Runner>> runners_;  // one for each workload
  ActionAudit actions_{loop_, plan_, [this] { return has_failed(); }};
  StoryPart part_ = StoryPart::kLoad;
  Nanos load_due_end_ = kNever, phase_began_;

  FailureStreaks streaks_;
  InterimCheck check_{loop_, plan_.is_simulated()};
  Nanos next_check_;
  std::shared_ptr<WorkloadProgram> triage_program_;  // the plan's is busy with the load
  InterimCheck triage_{loop_, plan_.is_simulated()}, last_check_{loop_, plan_.is_simulated()};
  Nanos next_triage_ = kNever;
  bool has_suspect_ = false;
  bool has_explained_ = false;
  std::optional<ProvenAnomaly> proof_;
  bool is_blocked_ = false, has_diverged_ = false, ended_by_crash_ = false, is_cut_short_ = false;
};

}  // namespace assay
