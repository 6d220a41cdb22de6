// When a store owes its clients an answer. The checkers and the pacer both ask here, so the nemesis
// holds no fault that a checker would then blame on a correct store. Pure; any thread.
#pragma once

#include <optional>
#include <vector>

#include "checkers/timeline/cluster_view.h"
#include "checkers/timeline/quorum.h"

namespace assay {

enum class OwedService : uint8_t { kReads, kWrites };

struct ClusterTimeline {
  std::vector<FaultInterval> faults;    // injected ones, and crashes
  std::vector<FaultInterval> backoffs;  // of TCP, after a heal
  ClusterView view;
  Nanos end;
  VoterLog voters;
};
ClusterTimeline cluster_timeline(const History& history);

// That a node is stopped at all times, whatever the reason.
FaultInterval stopped_node(Symbol node);

struct OwedSpan {
  Nanos begin, end;
  std::vector<Symbol> quorum;  // the healthy nodes
  // The previous span ends where this one begins, and the leaders are in both quorums.
  bool keeps_leader = false;
  std::vector<VoterRange> voters;
};

// In order of time. The topology is the header's, or that of one shard (Topology::serving).
std::vector<OwedSpan> owed(const HistoryHeader& header, const Topology& topology,
                           const ClusterTimeline& timeline, OwedService service);

// Whether reads are owed while these faults are all in force, wherever the leader was.
bool is_owed_under(const HistoryHeader& header, std::vector<FaultInterval> faults);

// Whether the fault excuses this node of a store that claims `always_available`.
bool may_stop(const FaultInterval& fault, Symbol node);

// Whether the store was seen to serve under a fault, or had all its time to do so.
enum class Takeover : uint8_t { kSeen, kNotSeen };

// Whether a store must be available while a minority suffers such a fault, and so must take over.
bool demands_takeover(const HistoryHeader& header, FaultEffect effect);

// Whether the faults of one kind have hit the leader or, while none was known, each node. That is
// required of one group of each kind; in a group without data, any node will do. Where the store
// must be available without that node, a hit counts only with a takeover.
class LeaderCoverage {
 public:
  // With `group`, only that one counts.
  LeaderCoverage(const HistoryHeader& header, FaultEffect effect, std::optional<int> group = {});
  // The leaders are by group.
  void add(const FaultInterval& fault, const std::vector<Symbol>& leaders,
           Takeover takeover = Takeover::kSeen);
  // The nodes that may have led through all of them; empty once the leaders were hit.
  const std::vector<std::string>& spared() const { return spared_; }

 private:
  bool hits(const FaultInterval& fault, Symbol node) const;
  bool must_replace(const FaultInterval& fault, Symbol node) const;

  const HistoryHeader* header_;
  Topology topology_;
  std::vector<std::string> spared_;
};

}  // namespace assay
