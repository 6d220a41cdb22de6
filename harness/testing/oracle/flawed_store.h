// A model store's flaw, laid over its correct replication, and the record of what clients could see
// of it. It uses no code of the checkers.
#pragma once

#include <map>
#include <set>

#include "harness/testing/oracle/replication.h"
#include "results/assessment/guarantee.h"

namespace assay::oracle {

// Over all runs of one certificate.
struct Truth {
  int runs = 0;
  bool restart_reached = false;  // the node whose restart triggers a flaw was restarted
  GuaranteeSet broken;           // beyond doubt, and where clients could see it
  Nanos signal_at = kNever;      // the first run gets SIGTERM then
};

class FlawedStore {
 public:
  FlawedStore(const Design& design, Truth& truth, Loop& loop, Rng rng, int first);

  Replication& replication() { return store_; }
  void boot(sim::Machine& machine);
  void crash(int node);
  void tick(int node);
  void request(int node, const Op& op, const Reply& reply);
  // Called when a client that still waits receives its answer.
  Op deliver(int node, const Op& request, Op answer);
  void trigger(FlawTrigger event);
  void excuse_stall() { streak_.reset(); }
  void end_run();

 private:
  // Refusals under one leader, with one follower that stayed healthy.
  struct Streak {
    Nanos begin, last;
    int64_t term = 0;
    std::set<int> followers;
  };

  // The time for which a node has run without a break.
  struct Stint {
    Nanos begin = kNever, last = kNever;
  };

  void note_silence(int node);
  bool has(FlawEffect effect) const;
  bool in_scope(int node, const Op& op) const;
  bool is_stalled() const;
  bool is_starved() const;
  void note_failure(const Op& op);
  void note_stall(const Op& op);
  void watch_stall();
  bool is_whole() const;
  bool misses_a_node(int node, const Op& op) const;
  bool writes_alone(int node, const Op& op);
  void report_host(sim::Machine& machine);
  void falsify(const Op& request, Op& answer);
  void note_repeated_records(const Op& poll);

  const Design design_;
  Truth& truth_;
  Loop& loop_;
  Replication store_;
  Rng trickle_;
  std::optional<Flaw> flaw_;  // of this run
  Nanos active_since_ = kNever;
  Nanos first_request_ = kNever;
  Nanos last_whole_;
  int64_t last_whole_term_ = 0;
  Nanos next_host_line_;
  std::set<int> awaiting_restart_;
  std::map<int, Stint> stints_;
  std::map<Symbol, Nanos> acknowledged_;  // a key's first write
  std::map<Symbol, Op> first_reads_;      // that found a value
  std::optional<Streak> streak_;
  bool stale_in_the_end_ = false;
};

}  // namespace assay::oracle
