// The dependency graph of committed transactions, and its cycles under each consistency model.
//
// Nodes from 0 are transactions. Further nodes are helpers, through which m transactions precede n
// others with m + n edges. Snapshot isolation allows a cycle with two rw edges in a row. For it, a
// transaction is split into two states, begin and commit: rw edges lead from begin to commit, the
// others from commit to begin, so that exactly the forbidden cycles remain.
#pragma once

#include <vector>

#include "checkers/txn/writes.h"

namespace assay::txn {

enum class EdgeKind : uint8_t {
  kWw,
  kWr,
  kRw,
  kProcess,
  kRealTime,
  kOkWw  // ww among acknowledged writers, for read uncommitted: a dirty read proves no commit
};

struct Edge {
  Id from = 0, to = 0;
  Id key = kNoId;
  EdgeKind kind = EdgeKind::kWw;
  bool is_assumed = false;  // follows from a version order that the search chose
};
using Cycle = std::vector<Edge>;

class Evidence;

class Graph {
 public:
  // The edges of the evidence, `more`, and those of the orders up to `order`.
  Graph(const Evidence& evidence, TxnOrder order, std::span<const Edge> more = {});

 private:
  friend class View;
  std::vector<Edge> real_time_edges(const Evidence& evidence);

  Id transactions_, nodes_;
  std::vector<Id> starts_;
  std::vector<Edge> edges_;  // by `from`
};

// The states and arcs that one consistency model sees.
class View {
 public:
  View(const Graph& graph, ConsistencyModel model);

  Id states() const { return graph_.nodes_ << shift_; }
  Id begin(Id node) const { return node << shift_; }
  Id commit(Id node) const { return begin(node) | (is_helper(node) ? 0 : shift_); }
  Id node_of(Id state) const { return state >> shift_; }
  bool is_helper(Id node) const { return node >= graph_.transactions_; }
  Id source(const Edge& e) const {
    return e.kind == EdgeKind::kRw ? begin(e.from) : commit(e.from);
  }
  Id target(const Edge& e) const { return e.kind == EdgeKind::kRw ? commit(e.to) : begin(e.to); }

  // The candidate arcs of a state are numbered from first_arc to last_arc inclusive. The last one
  // leads from begin to commit and has no edge.
  Id first_arc(Id state) const { return graph_.starts_[node_of(state)]; }
  Id last_arc(Id state) const { return graph_.starts_[node_of(state) + 1]; }
  const Edge* edge_of(Id state, Id arc) const {
    return arc == last_arc(state) ? nullptr : &graph_.edges_[arc];
  }
  Id follow(Id state, Id arc) const {  // kNoId if the model does not have this arc
    const Edge* edge = edge_of(state, arc);
    if (edge == nullptr) return state == commit(node_of(state)) ? kNoId : commit(node_of(state));
    const bool is_seen = (kinds_ >> static_cast<int>(edge->kind) & 1) != 0;
    return is_seen && source(*edge) == state ? target(*edge) : kNoId;
  }

  // A closed walk of edges as a cycle of distinct transactions that the model forbids.
  Cycle simplified(const Cycle& walk) const;

 private:
  const Graph& graph_;
  Id shift_;
  unsigned kinds_;
};

// The strongly connected components with more than one state.
struct Components {
  std::vector<Id> of_state;  // kNoId outside them
  Id count = 0;
  std::vector<Id> order;  // of the states outside them; each comes after its successors
};
Components find_components(const View& view);

// A short cycle of each of the first `limit` components.
std::vector<Cycle> short_cycles(const View& view, const Components& components, size_t limit);

bool has_adjacent_rw(const Cycle& cycle);

}  // namespace assay::txn
