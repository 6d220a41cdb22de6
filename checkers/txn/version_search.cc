#include "checkers/txn/version_search.h"

#include <algorithm>
#include <set>

namespace assay::txn {
namespace {

// A graph that grows and shrinks at its end, with a topological order (Pearce and Kelly, 2006).
class OrderedGraph {
 public:
  struct Arc {
    Id from, to, next_out, next_in;
    Id choice;  // that added it; kNoId for those of the view
    Edge edge;  // of an arc from begin to commit: from a transaction to itself
  };

  // The order is by completion as far as the graph allows, which is close to most stores' own.
  OrderedGraph(const View& view, const Evidence& evidence) : states_(view.states()) {
    const History& history = evidence.history;
    for (Id state = 0; state < view.states(); ++state) {
      for (Id arc = view.first_arc(state); arc <= view.last_arc(state); ++arc) {
        const Edge* edge = view.edge_of(state, arc);
        if (const Id next = view.follow(state, arc); next != kNoId)
          link(state, next, kNoId, edge == nullptr ? Edge() : *edge);
      }
    }
    std::vector<std::pair<Position, Id>> completions(history.size());
    for (Id txn = 0; txn < history.size(); ++txn)
      completions[txn] = {history[txn].return_position(), txn};
    std::ranges::sort(completions);
    Id ranked = 0;
    for (const auto& [position, txn] : completions)
      rank_after_predecessors(view.commit(txn), ranked);
    for (Id state = 0; state < view.states(); ++state) rank_after_predecessors(state, ranked);
    advance_readers(view, evidence.writes);
  }

  bool is_before(Id a, Id b) const { return states_[a].rank < states_[b].rank; }
  int64_t distance(Id a, Id b) const { return int64_t{states_[b].rank} - states_[a].rank; }
  size_t size() const { return arcs_.size(); }
  size_t work() const { return work_; }

  // Returns the path from `to` to `from`, backwards, instead of closing a cycle with it.
  std::vector<Arc> add(Id from, Id to, Id choice, const Edge& edge) {
    ++work_;
    if (!is_before(from, to)) {
      const std::vector<Id> later = reach(to, from, Direction::kForward);
      if (states_[from].visit == visit_) {
        std::vector<Arc> path;
        for (Id state = from; state != to; state = path.back().from)
          path.push_back(arcs_[states_[state].via]);
        return path;
      }
      reorder(reach(from, to, Direction::kBackward), later);
    }
    link(from, to, choice, edge);
    return {};
  }

  void truncate(size_t size) {
    for (; arcs_.size() > size; arcs_.pop_back()) {
      states_[arcs_.back().from].first_out = arcs_.back().next_out;
      states_[arcs_.back().to].first_in = arcs_.back().next_in;
    }
  }

 private:
  enum class Direction : uint8_t { kForward, kBackward };
  struct State {
    Id first_out = kNoId, first_in = kNoId, rank = kNoId;
    Id visit = 0, via = kNoId;
  };

  void link(Id from, Id to, Id choice, const Edge& edge) {
    const auto id = static_cast<Id>(arcs_.size());
    arcs_.push_back({from, to, std::exchange(states_[from].first_out, id),
                     std::exchange(states_[to].first_in, id), choice, edge});
  }

  void rank_after_predecessors(Id root, Id& ranked) {
    if (states_[root].rank != kNoId) return;
    std::vector<std::pair<Id, Id>> stack{{root, states_[root].first_in}};
    while (!stack.empty()) {
      const auto [state, arc] = stack.back();
      if (arc == kNoId) {
        states_[state].rank = ranked++;
        stack.pop_back();
        continue;
      }
      stack.back().second = arcs_[arc].next_in;
      const Id before = arcs_[arc].from;
      if (states_[before].rank == kNoId) stack.emplace_back(before, states_[before].first_in);
    }
  }

  // A transaction that only reads moves up to its last predecessor. If it fits anywhere it fits
  // there, however old its snapshot is.
  void advance_readers(const View& view, const Writes& writes) {
    std::vector<Id> order(states_.size());
    std::vector<Id> anchors(states_.size());  // 1 + the rank of the writer that each follows
    for (Id state = 0; state < states_.size(); ++state) order[states_[state].rank] = state;
    for (const Id state : order) {
      const Id node = view.node_of(state);
      if (!view.is_helper(node) && writes.first_of(node) != writes.first_of(node + 1))
        anchors[state] = states_[state].rank + 1;
      for (Id arc = states_[state].first_in; arc != kNoId; arc = arcs_[arc].next_in)
        anchors[state] = std::max(anchors[state], anchors[arcs_[arc].from]);
    }
    std::ranges::stable_sort(order, {}, [&](Id state) { return anchors[state]; });
    for (Id rank = 0; rank < order.size(); ++rank) states_[order[rank]].rank = rank;
  }

  // The states that `start` reaches without passing the rank of `bound`.
  std::vector<Id> reach(Id start, Id bound, Direction direction) {
    const bool forward = direction == Direction::kForward;
    std::vector<Id> found{start};
    states_[start].visit = ++visit_;
    for (size_t i = 0; i < found.size() && states_[bound].visit != visit_; ++i) {
      Id arc = forward ? states_[found[i]].first_out : states_[found[i]].first_in;
      for (; arc != kNoId; arc = forward ? arcs_[arc].next_out : arcs_[arc].next_in, ++work_) {
        const Id next = forward ? arcs_[arc].to : arcs_[arc].from;
        if (states_[next].visit == visit_) continue;
        if (forward ? is_before(bound, next) : is_before(next, bound)) continue;
        states_[next].visit = visit_;
        states_[next].via = arc;
        found.push_back(next);
      }
    }
    return found;
  }

  // Redistributes their ranks so that all of `first` precede all of `second`.
  void reorder(std::vector<Id> first, std::vector<Id> second) {
    const auto rank = [&](Id state) { return states_[state].rank; };
    std::ranges::sort(first, {}, rank);
    std::ranges::sort(second, {}, rank);
    first.insert(first.end(), second.begin(), second.end());
    std::vector<Id> ranks(first.size());
    std::ranges::transform(first, ranks.begin(), rank);
    std::ranges::sort(ranks);
    for (size_t i = 0; i < first.size(); ++i) states_[first[i]].rank = ranks[i];
    work_ += 4 * first.size();
  }

  std::vector<State> states_;
  std::vector<Arc> arcs_;
  Id visit_ = 0;
  size_t work_ = 0;
};

class VersionSearch {
 public:
  VersionSearch(const View& view, const Evidence& evidence, SearchLimit limit)
      : view_(view),
        orders_(evidence.open_orders),
        budget_(limit.budget),
        graph_(view, evidence),
        work_max_(limit.steps_for(graph_.size())) {}

  Outcome run(Refutation& refutation) {
    for (bool changed = true; changed;) {
      changed = false;
      for (const OpenOrder& order : orders_) {
        // Keys retire in turn, so finishing one before the next keeps related choices together.
        for (size_t before = kNoId; before != choices_made_;) {
          before = choices_made_;
          if (const Outcome outcome = sweep(order); outcome != Outcome::kHolds) {
            refutation = std::move(final_.refutation);
            return outcome;
          }
          changed = changed || before != choices_made_;
        }
      }
    }
    return Outcome::kHolds;
  }

 private:
  struct Conflict {
    std::set<Id> choices;  // that its cycles depend on
    Refutation refutation;
  };
  struct Choice {
    Id key;
    const Version *first, *second;
    size_t arcs_before;
    bool is_flipped = false;
    Conflict conflict;
  };

  Outcome sweep(const OpenOrder& order) {
    const auto commits_before = [&](const Version* a, const Version* b) {
      return graph_.is_before(view_.commit(a->writer), view_.commit(b->writer));
    };
    std::vector<const Version*> sorted;
    sorted.reserve(order.versions.size());
    for (const Version& version : order.versions) sorted.push_back(&version);
    std::ranges::sort(sorted, commits_before);
    for (size_t i = 1; i < sorted.size(); ++i) {
      const Version *first = sorted[i - 1], *second = sorted[i];
      if (commits_before(second, first)) std::swap(first, second);  // a choice has moved them
      const int64_t kept = overlap(*first, *second);
      if (kept == 0) continue;
      if (overlap(*second, *first) < kept) std::swap(first, second);
      ++choices_made_;
      choices_.push_back({order.key, first, second, graph_.size(), false, {}});
      if (const Outcome outcome = settle(); outcome != Outcome::kHolds) return outcome;
    }
    return Outcome::kHolds;
  }

  // By how many ranks the present order misses having `first` and its readers before `second`.
  int64_t overlap(const Version& first, const Version& second) {
    work_ += 4 + first.readers.size();
    int64_t most = graph_.distance(view_.begin(second.writer), view_.commit(first.writer));
    for (const Id reader : first.readers) {
      if (reader != second.writer)
        most = std::max(most, graph_.distance(view_.commit(second.writer), view_.begin(reader)));
    }
    return std::max<int64_t>(most, 0);
  }

  // Applies the last choice, or else revises choices until one applies.
  Outcome settle() {
    while (work_ + graph_.work() < work_max_ && !budget_.exhausted()) {
      if (apply(choices_.back())) return Outcome::kHolds;
      while (choices_.back().is_flipped) {
        Conflict conflict = std::move(choices_.back().conflict);
        conflict.choices.erase(static_cast<Id>(choices_.size() - 1));
        if (conflict.choices.empty()) {
          final_ = std::move(conflict);
          return Outcome::kFails;
        }
        const size_t kept = *conflict.choices.rbegin() + 1;
        work_ += 20 * (conflict.choices.size() + choices_.size() - kept);
        choices_.resize(kept);
        merge(std::move(conflict), choices_.back().conflict);
      }
      Choice& choice = choices_.back();
      graph_.truncate(choice.arcs_before);
      std::swap(choice.first, choice.second);
      choice.is_flipped = true;
    }
    return Outcome::kUndecided;
  }

  bool apply(Choice& choice) {
    const Id later = choice.second->writer;
    return add({choice.first->writer, later, choice.key, EdgeKind::kWw, true}, choice) &&
           std::ranges::all_of(choice.first->readers, [&](Id reader) {
             return reader == later ||
                    add({reader, later, choice.key, EdgeKind::kRw, true}, choice);
           });
  }

  bool add(const Edge& edge, Choice& choice) {
    const auto path = graph_.add(view_.source(edge), view_.target(edge),
                                 static_cast<Id>(choices_.size() - 1), edge);
    if (path.empty()) return true;
    Conflict conflict;
    Cycle& walk = conflict.refutation.cycles.emplace_back(1, edge);
    for (auto arc = path.rbegin(); arc != path.rend(); ++arc) {
      if (arc->choice != kNoId) conflict.choices.insert(arc->choice);
      if (arc->edge.from != arc->edge.to) walk.push_back(arc->edge);
    }
    work_ += 100;
    merge(std::move(conflict), choice.conflict);
    return false;
  }

  static void merge(Conflict from, Conflict& into) {
    constexpr size_t kCyclesMax = 8;
    into.choices.merge(from.choices);
    std::vector<Cycle>& cycles = into.refutation.cycles;
    std::ranges::move(from.refutation.cycles, std::back_inserter(cycles));
    into.refutation.is_partial |= from.refutation.is_partial || cycles.size() > kCyclesMax;
    cycles.resize(std::min(cycles.size(), kCyclesMax));
  }

  const View& view_;
  const std::vector<OpenOrder>& orders_;
  const Budget& budget_;
  OrderedGraph graph_;
  std::vector<Choice> choices_;
  Conflict final_;
  size_t choices_made_ = 0, work_ = 0, work_max_;
};

}  // namespace

Outcome search_version_orders(const View& view, const Evidence& evidence, SearchLimit limit,
                              Refutation& refutation) {
  if (evidence.open_orders.empty()) return Outcome::kHolds;
  const Outcome outcome = VersionSearch(view, evidence, limit).run(refutation);
  for (Cycle& walk : refutation.cycles) walk = view.simplified(walk);
  return outcome;
}

}  // namespace assay::txn
