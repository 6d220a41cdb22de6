// Ages the fill beside the workload: it overwrites keys, deletes and refills long runs of them, and
// reads them through every source. A quarter of the blocks never change. On the Loop's thread.
#pragma once

#include "harness/run/fill/fill_store.h"

namespace assay {

class AgingLoad {
 public:
  AgingLoad(FillStore& store, std::function<void(CopyCheck)> on_wrong_answer);

  void set_running(bool running);
  // It follows the workload's pace, and so also rests whenever that does.
  void note_request();
  // An action that copies data goes wrong only about keys that change meanwhile. Views are read
  // right after it, because the next one may repair them.
  void action_begins();
  void action_ends();

  // Reads that begin by then may miss changes of this load, because a lease cannot be trusted.
  void allow_old_reads_until(Nanos time) { may_be_old_until_ = time; }

  std::vector<FillKey> hot_keys() const;

 private:
  struct Run {
    FillChange how = FillChange::kWrite;
    FillKey first = kFirstFillKey, next = kFirstFillKey, end = kFirstFillKey;
  };

  void pump();
  int step(int node);  // returns its cost, in single requests
  int advance_run(int node);
  int read_some(int node);
  bool change(FillChange how, FillRange keys, int node);
  void read(const FillSource& source, FillKey key);
  FillKey any_key();
  FillKey any_hot_key();

  FillStore& store_;
  const std::function<void(CopyCheck)> on_wrong_answer_;
  Rng rng_;
  bool running_ = false;
  int credit_ = 0;  // in requests of the workload
  Nanos burst_until_, next_burst_, next_list_;
  Nanos began_, may_be_old_until_{-1};
  Run run_;
  std::deque<std::pair<const StoreView*, FillKey>> due_reads_;
};

}  // namespace assay
