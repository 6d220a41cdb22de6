// Chooses the backups to restore: of each action the last that succeeded alone, and the last that
// succeeded despite a fault. Pure.
#pragma once

#include "harness/run/fill/restore.h"

namespace assay {

class BackupChoice {
 public:
  explicit BackupChoice(const ClusterPlan& plan) : plan_(plan) {}

  void see(const Op& line);  // every line of the history
  // Returns the backup that is not needed any more, which may be this one.
  std::optional<ActionCall> offer(const ActionCall& call, int64_t changes);
  std::optional<KeptBackup> take();

 private:
  struct Term {
    Nanos from, until = kNever;
  };

  void see_role(Symbol node, bool leads, Nanos time);
  bool has_missed_leader(const ActionCall& call) const;

  const ClusterPlan& plan_;
  std::set<std::string> in_force_;
  std::map<std::string, std::set<std::string>> met_;  // by each kind, since it last began
  // Since the store last recovered, these have restarted or lost their data.
  std::set<Symbol> behind_;
  bool has_rebuilt_ = false;
  std::map<Symbol, Term> terms_;  // the latest in which each node said that it leads
  std::map<std::pair<std::string, bool>, KeptBackup> kept_;
};

}  // namespace assay
