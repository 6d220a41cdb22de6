// What status samples say of a cluster: who leads, and who is catching up. A run feeds it live and
// the checkers replay the history, so both see the same.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay {

class ClusterView {
 public:
  // A node was behind, and its applied index kept rising.
  struct CatchUp {
    Symbol node;
    Nanos begin, end;
  };

  // `primary` leads whatever the samples say; empty for a store that elects its leader.
  explicit ClusterView(Symbol primary = {}) : primary_(primary) {}
  explicit ClusterView(const History& history);

  void add(const StatusSample& sample);  // in order of time

  // Of the nodes that say they lead, the one with the highest term, or else the latest to begin.
  // Empty if there is none.
  Symbol leader_at(Nanos time) const;
  const std::map<Nanos, Symbol>& leader_changes() const { return leaders_; }

  // Whether a node lacks entries that another had applied a second earlier.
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
  };

  void track_leader(Nanos now);
  void track_lag(Member& member, const StatusSample& sample);

  Symbol primary_;
  std::map<std::string_view, Member> members_;
  std::map<Nanos, Symbol> leaders_;
  std::deque<std::pair<Nanos, int64_t>> heads_;  // of the last second
  std::vector<CatchUp> catch_ups_;
};

// The node that always leads, by the claims; empty if any may.
Symbol primary_of(const HistoryHeader& header);

// A wait that goes on while the store makes progress.
struct ProgressWait {
  Nanos timeout;          // without progress
  Nanos latest = kNever;  // a time of the run

  Nanos end(Nanos began, Nanos progress) const {
    return std::min(std::max(began, progress) + timeout, latest);
  }
};

}  // namespace assay
