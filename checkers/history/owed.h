// When a store owes its clients an answer. The checkers and the pacer both ask here, so the nemesis
// holds no fault that a checker would then blame on a correct store. Pure; any thread.
#pragma once

#include <vector>

#include "checkers/history/cluster_view.h"

namespace assay {

inline bool is_majority(size_t nodes, size_t voters) { return 2 * nodes > voters; }

enum class OwedService : uint8_t { kReads, kWrites };

struct ClusterTimeline {
  std::vector<FaultInterval> faults;    // injected ones, and crashes
  std::vector<FaultInterval> backoffs;  // of TCP, after a heal
  ClusterView view;
  Nanos end;
};
ClusterTimeline cluster_timeline(const History& history);

// That a node is stopped at all times, whatever the reason.
FaultInterval stopped_node(Symbol node);

struct OwedSpan {
  Nanos begin, end;
  std::vector<Symbol> quorum;  // the healthy nodes
  // The previous span ends where this one begins, and the leader is in both quorums.
  bool keeps_leader = false;
};

// The header gives the topology, which is one majority group, and the claims. In order of time.
std::vector<OwedSpan> owed(const HistoryHeader& header, const ClusterTimeline& timeline,
                           OwedService service);

// Whether reads are owed while these faults are all in force, wherever the leader was.
bool is_owed_under(const HistoryHeader& header, std::vector<FaultInterval> faults);

// Whether the faults of one kind have hit the leader or, while none was known, each node.
class LeaderCoverage {
 public:
  explicit LeaderCoverage(const HistoryHeader& header) : header_(&header), spared_(header.nodes) {}
  void add(const FaultInterval& fault, Symbol leader);
  // The nodes that may have led through all of them; empty once the leader was hit.
  const std::vector<std::string>& spared() const { return spared_; }

 private:
  const HistoryHeader* header_;
  std::vector<std::string> spared_;
};

}  // namespace assay
