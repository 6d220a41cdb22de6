// Episode: executes the steps of one fault or fault sequence, heals what they leave in force, and
// waits until the store has recovered. A pure generator over the nemesis lanes.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "checkers/timeline/owed.h"
#include "nemesis/aim.h"
#include "nemesis/schedule/steps.h"

namespace assay {

class LogMoments;

// How long a fault stays in place while a majority owes answers and gives none.
struct OutageHold {
  bool must_fail_over = false;  // then until the stall limit has passed
  Nanos limit = {};             // and once in a run up to this long, to measure the outage
  Nanos latest = kNever;        // but not past this time
  Nanos rejoin_time = {};       // that one node may take to serve again
};

// Of the replicas' hashes, while no client sends anything.
struct ComparisonControl {
  std::function<bool()> is_possible = [] { return false; };
  std::function<void()> begin;
  std::function<bool()> is_under_way;
};

// What the episodes of one run share.
struct EpisodeContext {
  const Cluster& cluster;
  Traffic& traffic;
  SequenceMeans means;
  std::map<std::string, Worker> lanes;  // by fault kind
  Rng rng;
  Nanos tick;         // the store's shortest election timeout
  Nanos stall_limit;  // a healthy majority that answers nothing for longer is unavailable
  OutageHold outage;
  std::function<void()> sample_now;  // asks all nodes for their status
  Nanos failover = {};    // the longest observed time from a fault to the next acknowledged write
  Nanos load_end = {};    // at the time limit
  Nanos cutoff = kNever;  // from then on, one write ends a wait for many
  std::set<std::string> silent_kinds;  // clients need not notice them
  HistoryHeader header = {};
  const ClusterView* view = nullptr;                            // may be null
  std::map<std::string, LeaderCoverage, std::less<>> coverage;  // of kinds that must hit the leader
  std::set<std::string> waited_in_vain;  // each a kind, and a majority that did not take over
  LogMoments* moments = nullptr;
  ComparisonControl comparison;
  std::set<std::string> actions;           // the kinds that do not last
  std::set<std::string> starting;          // the kinds whose start has not completed
  std::set<std::string> spent;             // those of them that fail alone, or run once and have
  std::map<std::string, Nanos> durations;  // by kind: of its latest undisturbed start
  std::map<std::string, int> failures;     // by kind: its starts without effect
};

struct EpisodeResult {
  bool reached = true;       // every fault took effect, and every awaited condition came true
  bool took_effect = false;  // one of its faults did
  std::string failed_alone;  // the episode's only kind of fault, if its last start failed
  bool recovered = true;
  std::optional<Nanos> failover;  // from a fault that stopped the leader to the next write
  Nanos recovery;                 // from the start of the last heal until all nodes served
  // Kinds of fault. The non-vacuity checker wants service under each kind that ever left a
  // majority.
  std::set<std::string> exercised;      // clients noticed it, a majority served, the rest was asked
  std::set<std::string> noticed;        // clients noticed it, and it left no majority
  std::set<std::string> left_majority;  // taken alone, however briefly it lasted
  std::vector<std::string> goals;       // that it attempted
  std::string missed;                   // why it was not reached, where a step can tell
  std::vector<std::string> new_moments;  // as in LogMoments
  std::set<std::string> interruptions;   // pairs whose fault landed inside a call of their action
  bool too_late = false;                 // its fault was aimed there, but the call ended first
};

class Episode final : public Generator {
 public:
  Episode(EpisodeContext& shared, const Aim& aim, std::function<void(Steps&)> write);

  Next next(const Context& context) override;
  void taken(const Context& context, const Next& next) override;
  void update(const Context& context, Worker worker, const Op& completion) override;

  const EpisodeResult& result() const { return result_; }

 private:
  enum class Stage : uint8_t { kFaults, kHealing };
  // The progress of the first step in the queue.
  struct Current {
    Nanos began = kNever;
    Nanos progress = kNever;  // the latest of the first few ok operations
    int ok = 0;
    int writes_ok = 0;
    bool wrote = false;
    bool lacks_node = false, saw_restart = false;  // in the majority
    bool overdue = false;  // an outage has exceeded the stall limit, and is being measured
    Nanos next_sample;
    bool invoked = false;
  };

  struct TimedStart {
    std::string kind;
    Nanos invoked, completed = kNever;
    bool bit = false;
  };

  // Each returns done when its step is over.
  Next run(const step::Start& start, const Context& context);
  Next run(const step::Stop& stop, const Context& context);
  Next run(const step::Await& await, const Context& context);
  Next run(const step::AwaitLine& line, const Context& context);
  Next run(const step::Miss& miss, const Context& context);
  Next run(const step::Compare& compare, const Context& context);
  Next run(const step::Hold& hold, const Context& context);
  Next run(const step::SetLoad& load, const Context& context);
  Next run(const step::AimReads& reads, const Context& context);
  Next run(const step::Spare& spare, const Context& context);
  Next run(const step::Then& then, const Context& context);
  Next invoke(const std::string& kind, Op op, bool wait, const Context& context) const;

  bool holds(const step::Await& await, const Context& context) const;
  Nanos deadline(const step::Await& await, Nanos now) const;
  void time_out(const step::Await& await);
  void observe(Nanos now);
  bool awaits_failover(Nanos now) const;
  bool has_outage(const NodeSet& nodes, ServiceGrain grain, Nanos now) const;
  bool has_owed_outage(Nanos now) const;
  bool awaits_service(const step::Await& await, Nanos now) const;
  bool tests_takeover() const;
  void count_only_shard_of(const FaultInterval& fault);
  void cover_leader(const FaultInterval& fault, Takeover takeover);
  NodeSet entrances_to(const NodeSet& nodes) const;
  bool all_serve() const;
  bool serves_again() const;
  bool has_lagging_node() const {
    return shared_.view != nullptr && shared_.view->has_lagging_node();
  }
  void follow_recovery(Nanos now);
  bool held_long_enough(Nanos now) const { return now - current_.began >= shared_.tick * 5 / 2; }
  bool has_served_each(Nanos now) const;
  bool minority_was_asked(Nanos now) const;
  void find_majority();
  void find_interruptions();
  void begin_healing(Nanos now);

  EpisodeContext& shared_;
  const int group_;
  std::deque<FaultStep> steps_;
  Stage stage_ = Stage::kFaults;
  Current current_;
  bool abandoned_ = false;
  std::vector<FaultInterval> in_force_;
  NodeSet majority_;     // connected and live under those; empty: there is none
  bool owed_ = true;     // it owes answers, wherever the leader was
  bool slowed_ = false;  // every link is delayed, or threads stall
  int faults_started_ = 0;
  std::set<std::string> kinds_started_;
  std::vector<TimedStart> starts_;
  std::map<std::string, Symbol, std::less<>> stopped_nodes_;  // by kind: of its latest stop
  int starts_open_ = 0;
  int stops_open_ = 0;
  int64_t errors_before_;
  int leader_before_;
  std::vector<Symbol> leaders_at_start_;  // of the latest fault, by group
  Nanos leader_lost_ = kNever;
  Nanos healing_began_;
  Nanos links_resume_;       // when TCP has retransmitted on all healed links
  bool took_over_ = false;   // under the first fault
  bool may_differ_ = false;  // the replicas, since they were last compared
  bool measured_ = false;    // the recovery
  EpisodeResult result_;
};

}  // namespace assay
