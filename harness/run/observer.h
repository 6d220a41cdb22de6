// Observer: writes into the history what the checkers need beside the clients' operations: status
// samples of every node, exits, starts, findings in logs, and how the host itself fared.
//
// On the Loop's thread. Statuses are asked every interval from all nodes at once; a node that has
// not answered is asked again only when its answer or its failure has come.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "checkers/timeline/cluster_view.h"
#include "checkers/history/unchecked.h"
#include "harness/run/follower.h"
#include "harness/run/recorder.h"
#include "targets/api/target.h"

namespace assay {

struct EpisodeResult;
struct ComparisonControl;
class ReplicaComparison;

class Observer {
 public:
  Observer(Loop& loop, Recorder& recorder, Target& target, const Layout& layout);
  ~Observer();

  void start(Nanos interval);
  void stop();
  // For a new history, or a new cluster on the same nodes.
  void forget();
  // One more round of samples, for those who wait for an election.
  void sample_now();

  // Of a group's nodes that report themselves leader the one of the highest term; where they say no
  // term, the one that began to last. -1: none does.
  int leader(int group) const;
  bool has_leaders() const;  // in every group that can report one
  const Topology& topology() const { return topology_; }
  const ClusterView& view() const { return view_; }
  int64_t term(int group) const;  // that leader's; -1: none, or it says none
  // The candidate of the highest term beyond that; -1: none, or nodes report no terms.
  int candidate(int group) const;
  // The last status of a node as its target gave it; null when it did not answer.
  const Value& status(int node) const;
  // In each such group all nodes answer, and agree on the leader and on any applied index.
  bool converged() const;
  // Calls fn after every sample until it returns true.
  void watch(std::function<bool()> fn);

  void note_start(int node);
  void note_exit(int node, int code, int signal, bool expected, std::string_view allowed_by);
  void note_planned_exit(int node, int code);
  // What the node has listed. It joins the node's next status line, if that comes soon.
  void note_voters(int node, const std::set<int>& voters);
  // By how much the clock that its daemon sees is ahead.
  void note_clock(int node, Nanos offset);
  // A line of a node's log. Kept in the history only when the target finds something in it.
  void note_log(int node, std::string_view line);
  void note_failed_assertion(int node, std::string_view line);
  bool take_panic(int node);  // whether it has had a grave finding since the last call
  void note_unchecked(const Unchecked& facts);  // each text once
  // The node is not asked meanwhile. A status request may stop all its threads until the stalled
  // one goes on, as reading Go's memory statistics does, and that would make the stall a pause.
  void note_stall(int node, const ThreadStall& stall);
  void end_stalls();
  void note_phase(std::string_view phase, std::string_view why = "");
  void note_episode_begin(std::string_view name, const Value& script);
  void note_episode(std::string_view name, const EpisodeResult& result);
  void note_rate_limit(int64_t asked, int64_t served, int64_t limit);
  ComparisonControl comparison();
  void note_proof(const ProvenAnomaly& proof);

  // Asks every node for its hashes over the last `count` applied entries, and records them.
  // It asks again, a few times, until all can be compared.
  void record_chains(int64_t count, std::function<void()> done);

 private:
  struct Watched;
  struct ChainRounds;
  void ask_for_chains(const std::shared_ptr<ChainRounds>& rounds);
  void end_chain_round(const std::shared_ptr<ChainRounds>& rounds);
  void sample();
  void ask(Watched& node);
  void record_exit(int node, const Value& how);
  void record_finding(int node, std::string_view line, std::string_view finding);
  void sampled(int node, Result<Value> status);

  Loop& loop_;
  Recorder& recorder_;
  Target& target_;
  std::vector<Watched> nodes_;
  const Topology topology_;
  ClusterView view_{topology_};
  std::shared_ptr<ReplicaComparison> comparison_;
  std::vector<std::function<bool()>> watchers_;
  Nanos interval_{};
  std::map<std::string, int> findings_;  // by kind
  std::set<std::string> unchecked_;
  bool running_ = false;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace assay
