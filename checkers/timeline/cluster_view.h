// What status samples say of a cluster: who leads, who votes, and who is catching up. A run feeds
// it live and the checkers replay the history, so both see the same.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <vector>

#include "checkers/claims/topology.h"
#include "checkers/history/vocabulary.h"
#include "checkers/timeline/voters.h"

namespace assay {

class ClusterView {
 public:
  // A node was behind, and its applied index kept rising.
  struct CatchUp {
    Symbol node;
    Nanos begin, end;
  };

  explicit ClusterView(Topology topology = Topology());
  explicit ClusterView(const History& history);

  void add(const StatusSample& sample);  // in order of time

  // Of a group's nodes that say they lead, the one with the highest term, or else the latest to
  // begin. Empty if there is none.
  Symbol leader_at(Nanos time, int group) const;
  std::vector<Symbol> leaders_at(Nanos time) const;  // by group
  std::vector<Nanos> leader_changes() const;

  // By the latest samples. The checkers ask VoterLog, which also knows the later ones.
  bool votes(Symbol node) const { return suffrage(node) == Suffrage::kVoter; }
  bool replicates(Symbol node) const { return suffrage(node) != Suffrage::kSpare; }
  std::vector<VoterRange> voters() const;  // as FaultInterval::voters

  // Whether a node lacks entries that another of its group had applied a second earlier.
  bool has_lagging_node() const;
  bool is_catching_up(Nanos now) const;
  const std::vector<CatchUp>& catch_ups() const { return catch_ups_; }
  // The last time up to `time` at which a lagging node advanced; 0 if none did.
  Nanos progress_by(Nanos time) const;

 private:
  struct Member {
    StatusSample last;
    Nanos led_since;
    int64_t applied = -1;  // the last that it reported
    int64_t head = -1;     // the highest of all nodes at that time
    bool lags = false;
    Suffrage by_role = Suffrage::kVoter;
  };

  struct Group {
    Symbol primary;  // leads whatever the samples say
    std::map<std::string_view, Member> members;
    std::map<Nanos, Symbol> leaders;
    std::deque<std::pair<Nanos, int64_t>> heads;  // of the last second
    std::vector<Symbol> voters;                   // empty: none were listed
    bool leader_listed = false;
    bool had_non_voters = false;
  };

  Suffrage suffrage(Symbol node) const;
  void track_leader(int group, Nanos now);
  void track_lag(Group& group, Member& member, const StatusSample& sample);

  Topology topology_;
  std::vector<Group> groups_;
  std::vector<CatchUp> catch_ups_;
};

// The node that always leads a group, by the claims; empty if any may.
Symbol primary_of(const HistoryHeader& header, const Topology& topology, const NodeGroup& group);

// A wait that goes on while the store makes progress.
struct ProgressWait {
  Nanos timeout;          // without progress
  Nanos latest = kNever;  // a time of the run

  Nanos end(Nanos began, Nanos progress) const {
    return std::min(std::max(began, progress) + timeout, latest);
  }
};

// A node that applies just as fast as the others write stays behind by too little to be seen. So
// the load rests once for a node that has refused this long, without progress, while others served.
inline bool load_rests_for_straggler(Nanos refused) {
  return refused >= seconds(4) && refused < milliseconds(5500);
}

}  // namespace assay
