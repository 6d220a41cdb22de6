// Replaces the cluster with one that is restored from a backup, and checks that against the ledger
// and with a segment of its own. On the Loop's thread.
#pragma once

#include "checkers/checker.h"
#include "checkers/history/action_calls.h"
#include "harness/run/fill/sweep.h"

namespace assay {

class NodeCluster;

struct KeptBackup {
  ActionCall call;
  std::string faults;   // that met it; may be empty
  int64_t changes = 0;  // of the fill, while it was taken
};

struct RestoreSite {
  FillStore& store;
  NodeCluster& cluster;
  std::function<void(Callback<void>)> start_cluster;
  std::function<void(Callback<Verdict>)> run_segment;
  std::function<void(const std::string&)> give_up_view;  // so that the segment leaves it out
  SweepRequest sweep;  // of everything, against the ledger's latest state
  Nanos oldest;        // every replica has had the changes up to this time
  Nanos origin;        // time 0 of the history
};

// An error is a failure of the harness.
void check_restore(RestoreSite site, KeptBackup backup, Callback<CopyCheck> done);

}  // namespace assay
