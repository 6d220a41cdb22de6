// Keys that are written again after their deletion has spread, for stores that converge.
//
// There a delete may beat any write that has not seen it, and a history proves that a node has seen
// a delete only if the node returned the value and then its absence. Random operations rarely do
// that, so each of these keys follows a script, one operation at a time:
//
//   write; nodes read until they have the value; one of them deletes;
//   they read until it is gone; one of them writes again
//
// Some keys go through this more than once. The last value then stays for the final reads.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "workloads/workload.h"

namespace assay {

class RecreatedKeys {
 public:
  explicit RecreatedKeys(const WorkloadOptions& options);

  // The read or else the change that waits for this worker's node. A write gets `value`.
  std::optional<Op> due(Worker worker, bool reading, Nanos now, int64_t value) const;
  // Both ignore other keys.
  void invoked(const Op& op);
  void completed(const Op& op, Nanos now);

  const std::vector<Symbol>& used() const { return used_; }

 private:
  struct Step {
    Symbol f;
    int node = 0;
    Nanos pause;  // before it
  };
  struct Script {
    Symbol key;
    std::deque<Step> steps;
    Value state;  // after the last change
    Nanos due;
  };

  Script draw_script(Nanos begin);
  void add_round(std::deque<Step>& steps);

  Rng rng_;
  std::vector<int> node_of_;  // by worker
  std::vector<int> nodes_;    // that have workers
  std::vector<Script> scripts_;
  std::vector<Symbol> used_;
};

}  // namespace assay
