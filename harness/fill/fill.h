// The fill's part in a run: it is written before the load, ages beside it, and is then read from
// the nodes, the views and restored backups. See docs/aging.md. On the Loop's thread.
#pragma once

#include "harness/fill/aging_load.h"
#include "harness/fill/backup_choice.h"

namespace assay {

class Observer;

class Fill {
 public:
  struct Site {
    Loop& loop;
    const Plan& plan;
    Recorder& recorder;
    Observer& observer;
    NodeCluster* cluster;  // null if the run starts no nodes
    std::function<void(Callback<void>)> start_cluster;
    std::function<void()> on_violation;
    std::function<void(Error)> on_failure;  // of the harness
  };
  using Done = std::function<void()>;

  explicit Fill(Site site);

  // Up to so many keys. Only the last segment of a soak reads all of them, and restores backups.
  void grow(int64_t keys, bool is_last, const Done& done);
  void see(const Op& line);  // every line of the history
  // As BackupChoice::offer.
  std::optional<ActionCall> note(const ActionCall& call);
  // To the final reads, a replica that is busy with the fill would seem stuck.
  void await_hot_keys(const Done& done);
  void sweep(const Done& done);
  void restore(const Done& done);
  void stop() { store_.stop(); }  // no `done` runs after it

  int64_t keys() { return store_.ledger().written_keys(); }

 private:
  void delete_old_keys(Nanos end, const Done& done);
  void await_replicas(Nanos began, const Done& done);
  void note_size();
  void record(const CopyCheck& check);
  SweepRequest sweep_request();
  void sweep_views(SweepRequest request, size_t next, const Done& done);

  const Site site_;
  const Plan& plan_ = site_.plan;
  FillStore store_{site_.loop, plan_};
  AgingLoad aging_;
  BackupChoice backups_{plan_};
  bool is_last_ = true;
  bool has_failed_ = false;
  std::set<std::string> wrong_under_load_;  // the views, and "" for the nodes
  int64_t goal_ = 0, changes_before_action_ = 0;
  std::string stalled_;
  Nanos writing_time_, written_at_;
  FillKey swept_to_ = 0;
  std::set<std::string> old_keys_;  // of a soak's workload, which a later segment deletes
};

}  // namespace assay
