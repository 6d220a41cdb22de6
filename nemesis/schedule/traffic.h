// Traffic: the clients' side of a paced run. It offers the workload's load at a changing rate, aims
// extra reads at chosen nodes, and counts the answers, from which the schedule learns the store's
// state. A pure generator over the workload's workers and the probe workers behind them.
#pragma once

#include <cstdint>
#include <deque>
#include <vector>

#include "checkers/base/rng.h"
#include "checkers/claims/topology.h"
#include "nemesis/schedule/rate_limit.h"
#include "nemesis/schedule/tallies.h"
#include "workloads/gen/generator.h"

namespace assay {

enum class LoadLevel : uint8_t { kTrickle, kNormal, kBurst };

// For a change of a single key, a transaction or a log.
std::optional<Op> probe_of(const Op& change);

struct TrafficOptions {
  int64_t rate = 0;  // operations per second at the normal level; 0: as fast as answers come
  int workers = 0;   // of the workload; the remaining client workers are probes
  int nodes = 0;
  std::vector<int> node_of_worker;  // for every client worker
  int64_t idle_rate = 0;            // replaces `rate` while nothing happens; 0: it never does
  Topology topology = Topology();   // NOLINT(readability-redundant-member-init): explicit
  // The read that would show an acknowledged change, if there is one.
  std::function<std::optional<Op>(const Op& change)> probe = probe_of;
  std::shared_ptr<RateLimit> limit;  // may be null
  std::vector<Tallies*> beside;      // of the other workloads under the same faults
};

class Traffic final : public Generator {
 public:
  Traffic(TrafficOptions options, Rng rng, Gen load);

  Next next(const Context& context) override;
  void taken(const Context& context, const Next& next) override;
  void update(const Context& context, Worker worker, const Op& completion) override;

  void set_level(LoadLevel level);
  // Something has changed in the cluster, so the next operations go out at the full rate.
  void wake();
  // For as long as a fault is being started.
  void stay_awake(bool awake);
  // The probes of these nodes read the most recently written keys until they are aimed elsewhere.
  // They have their own workers because the workload's are often stuck during a fault.
  void aim_reads(NodeSet nodes) { aimed_ = std::move(nodes); }
  // The workload sends nothing to these nodes until others are named. Probes still do.
  void spare(NodeSet nodes) { spared_ = std::move(nodes); }

  // These concern all workloads, as in Tallies.
  void count_only(std::optional<int> shard);
  bool has_open_write() const;
  void restart_tally();
  const std::vector<Tallies*>& workloads() const { return workloads_; }

  Tally tally(const NodeSet& nodes) const { return tallies_.of(nodes); }  // of this one

  // Over the whole run.
  int64_t errors() const { return errors_; }  // timeouts, refusals and slow answers

 private:
  struct Slot {
    bool open = false;
    bool writes = false;
    Nanos invoked;
  };

  struct NodeState {
    bool works = true;  // by its latest answer
    Nanos asked;        // last, by the workload
    Nanos served;       // when the latest request that it answered was sent
    Nanos next_return;
  };

  bool is_idle() const;
  int64_t wanted_rate() const;
  void pace();
  Nanos next_request_to(int node) const;
  Next next_load(const Context& context);
  Next next_probe(const Context& context) const;
  void note_answer(const Slot& slot, bool works, NodeState& node);
  void remember_change(const Op& change);

  const TrafficOptions options_;
  Rng rng_;
  Gen load_;
  Gen paced_;         // borrows load_
  int64_t rate_ = 0;  // of paced_
  LoadLevel level_ = LoadLevel::kNormal;
  int until_idle_ = 0;  // operations
  bool stays_awake_ = false;
  NodeSet aimed_, spared_;
  std::deque<Op> probes_;  // of the latest changes, newest first
  size_t key_choice_ = 0;
  std::vector<Slot> slots_;
  Tallies tallies_;
  std::vector<Tallies*> workloads_;
  std::vector<NodeState> nodes_;
  int64_t errors_ = 0;
};

}  // namespace assay
