// The fill: the keys that outlive a segment. They are written before the load, age beside it, and
// are then read from the nodes, the views and restored backups. See docs/maintenance.md. On the
// Loop's thread.
#pragma once

#include "harness/run/fill/aging_load.h"
#include "harness/run/fill/backup_choice.h"
#include "harness/run/fill/workload_keys.h"

namespace assay {

class Observer;

class Fill {
 public:
  struct Site {
    Loop& loop;
    const ClusterPlan& plan;
    Recorder& recorder;
    Observer& observer;
    NodeCluster* cluster;  // null if the run starts no nodes
    ValueSizes* sizes;     // of the workload's values; may be null
    std::function<void()> on_violation;
  };
  // What a restore needs of the run.
  struct Restorer {
    std::function<void(Callback<void>)> start_cluster;
    std::function<void(Callback<Verdict>)> run_segment;
    std::set<std::string> spared;  // the actions whose backups need none
  };
  using Done = std::function<void()>;

  explicit Fill(Site site);

  void begin_segment(const Plan& plan) { segment_ = &plan; }  // which must outlive its stages
  // Those stages, in this order.
  void grow(const Done& done);
  // To the final reads, a replica that is busy with the fill would seem stuck.
  void await_hot_keys(const Done& done);
  void sweep(const Done& done);
  void audit(const Done& done);
  void read_sample(const Done& done);

  void see(const Op& line);  // every line of the history
  // As BackupChoice::offer.
  std::optional<ActionCall> note(const ActionCall& call);
  // After the last segment. An error is a failure of the harness.
  void restore(const Restorer& restorer, const Callback<void>& done);
  void set_sessions(FillSessions sessions) { store_.set_sessions(std::move(sessions)); }
  void hurry_while(std::function<bool()> has_failed) { store_.hurry_while(std::move(has_failed)); }
  void stop_growing() { may_grow_ = false; }
  void stop() { store_.stop(); }  // records what is proven; no `done` runs after it has returned

  int64_t keys();
  bool is_damaged() const { return failed_.contains(""); }  // or the nodes do not serve it

 private:
  void prepare(FillKey first_new, const Done& done);
  void exercise(FillKey first, FillKey stride, int count, const Done& done);
  void await_replicas(Nanos began, const Done& done);
  void note_size();
  void note_fault(const Op& line);
  void record(const CopyCheck& check);
  std::vector<int> running_nodes() const;
  SweepRequest sweep_request(std::vector<FillKey> blocks);
  SweepRequest whole_sweep();
  // The nodes, and then each view. A sample is recorded only if it fails.
  void sweep_sources(SweepRequest request, size_t views_read, bool is_sample, const Done& done);

  const Site site_;
  const ClusterPlan& plan_ = site_.plan;
  const Plan* segment_ = nullptr;
  FillStore store_{site_.loop, plan_, site_.recorder};
  AgingLoad aging_;
  WorkloadKeys workload_keys_{store_, site_.sizes};
  BackupChoice backups_{plan_};
  // In this segment: the views, and "" for the nodes.
  std::set<std::string> failed_, wrong_under_load_;
  int64_t changes_before_action_ = 0, backups_taken_ = 0;
  std::set<std::string> voiding_leases_;  // the kinds of fault that are in force
  std::string stalled_;
  Nanos writing_time_, written_at_;
  FillKey swept_to_ = 0;
  bool may_grow_ = true;
};

}  // namespace assay
