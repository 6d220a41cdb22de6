#include "checkers/txn/consistent_view.h"

#include <algorithm>
#include <numeric>
#include <queue>
#include <set>

namespace assay::txn {
namespace {

class ConsistentViewSearch {
 public:
  ConsistentViewSearch(const Graph& graph, const Evidence& evidence, SearchLimit limit)
      : view_(graph, {IsolationLevel::kSerializable, TxnOrder::kAny}),
        evidence_(evidence),
        budget_(limit.budget),
        nodes_(evidence.nodes) {
    for (Id node = 0; node < nodes_.size(); ++node) {
      for (Id arc = view_.first_arc(node); arc < view_.last_arc(node); ++arc)
        if (view_.follow(node, arc) != kNoId) push({*view_.edge_of(node, arc)});
    }
    work_max_ = limit.steps_for((nodes_.size() + arcs_.size()) / 2);
  }

  Outcome run(Refutation& refutation) {
    Failure failure;
    sort_nodes();
    // A cycle that needs no guess is the better witness.
    if (const Path cycle = single_rw_cycle(); !cycle.empty()) {
      refutation.cycles = {cycle_of(cycle)};
      return Outcome::kFails;
    }
    const Outcome outcome = search(failure);
    refutation = std::move(failure.refutation);
    return outcome;
  }

 private:
  struct Pair {  // in an open order, one version precedes another
    Id order = kNoId, first = 0, second = 0;
    // NOLINTNEXTLINE(modernize-use-nullptr): Clang 14 reports the 0 in the generated comparison
    friend auto operator<=>(const Pair&, const Pair&) = default;
  };
  struct Arc {
    Edge edge;
    Pair pair{};  // that it follows from, if any
    Id next_in = kNoId, next_out = kNoId;
  };
  using Path = std::vector<Arc>;
  struct Node {
    Id in = kNoId, out = kNoId, rw = kNoId;  // the heads of its lists of arcs
    Id rank = 0, waiting = 0;
    Id via = kNoId;                    // the arc by which the last search reached it
    Id target_of = kNoId;              // an rw arc to it from where that search started
    size_t reached = 0, targeted = 0;  // the numbers of those searches
  };
  struct Failure {
    std::set<Pair> causes;  // the choices that it depends on
    Refutation refutation;
  };

  // The arcs out of a helper only continue the rw arc into it.
  bool is_rw(const Edge& edge) const {
    return edge.kind == EdgeKind::kRw && !view_.is_helper(edge.from);
  }
  Id& head_of(const Edge& edge) {
    return is_rw(edge) ? nodes_[edge.from].rw : nodes_[edge.from].out;
  }

  void push(Arc arc) {
    const auto id = static_cast<Id>(arcs_.size());
    arc.next_out = std::exchange(head_of(arc.edge), id);
    if (!is_rw(arc.edge)) arc.next_in = std::exchange(nodes_[arc.edge.to].in, id);
    arcs_.push_back(arc);
  }
  void pop_until(size_t size) {
    for (; arcs_.size() > size; arcs_.pop_back()) {
      const Arc& arc = arcs_.back();
      head_of(arc.edge) = arc.next_out;
      if (!is_rw(arc.edge)) nodes_[arc.edge.to].in = arc.next_in;
    }
  }
  void push_order(const Pair& pair) {
    const OpenOrder& order = evidence_.open_orders[pair.order];
    const Version& first = order.versions[pair.first];
    const Id second = order.versions[pair.second].writer;
    push({{first.writer, second, order.key, EdgeKind::kWw, true}, pair});
    for (const Id reader : first.readers)
      if (reader != second) push({{reader, second, order.key, EdgeKind::kRw, true}, pair});
  }

  // Ranks the nodes in a topological order of the ww and wr arcs, close to the order of
  // completions. Returns a cycle if there is no such order.
  Path sort_nodes() {
    work_ += 4 * nodes_.size() + arcs_.size();
    using Entry = std::pair<Position, Id>;
    std::priority_queue<Entry, std::vector<Entry>, std::greater<>> ready;
    const auto release = [&](Id txn) {
      const Operation op = evidence_.history[txn];
      ready.emplace(op.type() == OpType::kOk ? op.return_position() : op.invoke_position(), txn);
    };
    for (Node& node : nodes_) node.waiting = 0, node.rank = kNoId;
    for (const Arc& arc : arcs_) nodes_[arc.edge.to].waiting += arc.edge.kind != EdgeKind::kRw;
    const auto transactions = static_cast<Id>(evidence_.history.size());
    for (Id txn = 0; txn < transactions; ++txn)
      if (nodes_[txn].waiting == 0) release(txn);
    for (Id rank = 0; !ready.empty(); ++rank) {
      Node& node = nodes_[ready.top().second];
      ready.pop();
      node.rank = rank;
      for (Id arc = node.out; arc != kNoId; arc = arcs_[arc].next_out)
        if (--nodes_[arcs_[arc].edge.to].waiting == 0) release(arcs_[arc].edge.to);
    }
    for (Id txn = 0; txn < transactions; ++txn)
      if (nodes_[txn].waiting > 0) return cycle_before(txn);
    for (Id helper = transactions; helper < nodes_.size(); ++helper) {
      for (Id arc = nodes_[helper].out; arc != kNoId; arc = arcs_[arc].next_out)
        nodes_[helper].rank = std::min(nodes_[helper].rank, nodes_[arcs_[arc].edge.to].rank);
    }
    return {};
  }

  // Each node that could not be ranked has such a predecessor.
  Path cycle_before(Id node) {
    for (++searches_; std::exchange(nodes_[node].reached, searches_) != searches_;) {
      Id arc = nodes_[node].in;
      while (nodes_[arcs_[arc].edge.from].waiting == 0 || view_.is_helper(arcs_[arc].edge.from))
        arc = arcs_[arc].next_in;
      nodes_[node].via = arc;
      node = arcs_[arc].edge.from;
    }
    Path cycle{arcs_[nodes_[node].via]};
    while (cycle.back().edge.from != node)
      cycle.push_back(arcs_[nodes_[cycle.back().edge.from].via]);
    std::ranges::reverse(cycle);
    return cycle;
  }

  bool gives_up() const { return work_ > work_max_ || budget_.exhausted(); }

  // Empty also if it gives up.
  Path single_rw_cycle() {
    for (Id reader = 0; reader < evidence_.history.size(); ++reader) {
      if (work_ > work_max_ || (reader % 1024 == 0 && budget_.exhausted())) break;
      if (Path cycle = cycle_from(reader); !cycle.empty()) return cycle;
    }
    return {};
  }

  // Searches backwards for a transaction whose write the reader missed. It has a lower rank.
  Path cycle_from(Id reader) {
    ++searches_;
    Id lowest = nodes_[reader].rank;
    for (Id arc = nodes_[reader].rw; arc != kNoId; arc = arcs_[arc].next_out) {
      Node& target = nodes_[arcs_[arc].edge.to];
      target.targeted = searches_;
      target.target_of = arc;
      lowest = std::min(lowest, target.rank);
    }
    queue_.assign(1, reader);
    for (size_t i = 0; i < queue_.size(); ++i) {
      for (Id arc = nodes_[queue_[i]].in; arc != kNoId; arc = arcs_[arc].next_in, ++work_) {
        Node& node = nodes_[arcs_[arc].edge.from];
        if (node.rank < lowest || std::exchange(node.reached, searches_) == searches_) continue;
        node.via = arc;
        queue_.push_back(arcs_[arc].edge.from);
        if (node.targeted != searches_) continue;
        Path cycle{arcs_[node.target_of]};
        while (cycle.back().edge.to != reader)
          cycle.push_back(arcs_[nodes_[cycle.back().edge.to].via]);
        return cycle;
      }
    }
    return {};
  }

  // A forbidden cycle if each open order follows the ranks.
  Path cycle_of_guess() {
    if (Path cycle = sort_nodes(); !cycle.empty()) return cycle;
    const size_t size = arcs_.size();
    std::vector<Id> sorted;
    for (Id order = 0; order < evidence_.open_orders.size(); ++order) {
      const std::vector<Version>& versions = evidence_.open_orders[order].versions;
      sorted.resize(versions.size());
      std::iota(sorted.begin(), sorted.end(), 0);
      std::ranges::sort(sorted, {}, [&](Id i) { return nodes_[versions[i].writer].rank; });
      for (size_t i = 1; i < sorted.size(); ++i) push_order({order, sorted[i - 1], sorted[i]});
    }
    work_ += 2 * (arcs_.size() - size);
    Path cycle = single_rw_cycle();
    pop_until(size);
    return cycle;
  }

  Cycle cycle_of(const Path& path) const {
    Cycle walk;
    for (const Arc& arc : path) walk.push_back(arc.edge);
    return view_.simplified(walk);
  }

  Outcome search(Failure& failure) {
    constexpr size_t kChoicesMax = 2000, kCasesMax = 8;
    const Path cycle = cycle_of_guess();
    if (gives_up() || chosen_.size() > kChoicesMax) return Outcome::kUndecided;
    if (cycle.empty()) return Outcome::kHolds;
    const auto guessed = std::ranges::find_if(cycle, [&](const Arc& arc) {
      return arc.pair.order != kNoId && !chosen_.contains(arc.pair);
    });
    if (guessed == cycle.end()) {
      for (const Arc& arc : cycle) failure.causes.insert(arc.pair);
      failure.refutation.cycles = {cycle_of(cycle)};
      return Outcome::kFails;
    }
    const Pair guess = guessed->pair;
    for (const Pair& pair : {Pair{guess.order, guess.second, guess.first}, guess}) {
      Failure branch;
      if (const Outcome outcome = search_with(pair, branch); outcome != Outcome::kFails)
        return outcome;
      if (branch.causes.erase(pair) == 0) {  // the other choice would fail in the same way
        failure = std::move(branch);
        return Outcome::kFails;
      }
      failure.causes.merge(branch.causes);
      Refutation& all = failure.refutation;
      all.cycles.insert(all.cycles.end(), branch.refutation.cycles.begin(),
                        branch.refutation.cycles.end());
      all.is_partial |= branch.refutation.is_partial || all.cycles.size() > kCasesMax;
      all.cycles.resize(std::min(all.cycles.size(), kCasesMax));
    }
    return Outcome::kFails;
  }

  Outcome search_with(const Pair& pair, Failure& failure) {
    const size_t size = arcs_.size();
    chosen_.insert(pair);
    push_order(pair);
    const Outcome outcome = search(failure);
    pop_until(size);
    chosen_.erase(pair);
    return outcome;
  }

  const View view_;
  const Evidence& evidence_;
  const Budget& budget_;
  std::vector<Node> nodes_;
  std::vector<Arc> arcs_;  // a stack: the known ones, then those of each choice
  std::set<Pair> chosen_;
  std::vector<Id> queue_;
  size_t searches_ = 0, work_ = 0, work_max_ = 0;
};

}  // namespace

Outcome search_consistent_view(const Graph& graph, const Evidence& evidence, SearchLimit limit,
                               Refutation& refutation) {
  return ConsistentViewSearch(graph, evidence, limit).run(refutation);
}

}  // namespace assay::txn
