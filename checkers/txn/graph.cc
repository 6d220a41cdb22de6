#include "checkers/txn/graph.h"

#include <algorithm>
#include <deque>
#include <numeric>
#include <unordered_map>

#include "checkers/txn/evidence.h"

namespace assay::txn {
namespace {

unsigned edge_kinds(ConsistencyModel model) {
  const auto bit = [](EdgeKind kind) { return 1U << static_cast<int>(kind); };
  unsigned kinds = model.level == IsolationLevel::kReadUncommitted
                       ? bit(EdgeKind::kOkWw)
                       : bit(EdgeKind::kWw) | bit(EdgeKind::kWr);
  if (model.level >= IsolationLevel::kSnapshot) kinds |= bit(EdgeKind::kRw);
  if (model.order == TxnOrder::kSession) kinds |= bit(EdgeKind::kProcess);
  if (model.order == TxnOrder::kRealTime) kinds |= bit(EdgeKind::kRealTime);
  return kinds;
}

// Breadth-first search in which only edges that leave a transaction have a cost.
class CycleFinder {
 public:
  CycleFinder(const View& view, const Components& components)
      : view_(view), component_(components.of_state), reached_(view.states()) {}

  Cycle through(Id start) {
    ++search_;
    std::deque<std::pair<Id, Id>> queue{{start, 0}};
    for (; queue.front().first != start || reached_[start].search != search_;) {
      const auto [state, cost] = queue.front();
      queue.pop_front();
      if (state == start || cost == reached_[state].cost) expand(state, cost, queue);
    }
    Cycle walk;
    Id state = start;
    do {
      if (reached_[state].edge != nullptr) walk.push_back(*reached_[state].edge);
      state = reached_[state].from;
    } while (state != start);
    std::ranges::reverse(walk);
    return view_.simplified(walk);
  }

  size_t work() const { return work_; }

 private:
  struct Reached {
    Id search = 0, cost = 0, from = 0;
    const Edge* edge = nullptr;
  };

  void expand(Id state, Id cost, std::deque<std::pair<Id, Id>>& queue) {
    for (Id arc = view_.first_arc(state); arc <= view_.last_arc(state); ++arc, ++work_) {
      const Id next = view_.follow(state, arc);
      if (next == kNoId || component_[next] != component_[state]) continue;
      const Edge* edge = view_.edge_of(state, arc);
      const Id total = cost + (edge != nullptr && !view_.is_helper(edge->from) ? 1 : 0);
      if (reached_[next].search == search_ && reached_[next].cost <= total) continue;
      reached_[next] = {search_, total, state, edge};
      queue.insert(total == cost ? queue.begin() : queue.end(), {next, total});
    }
  }

  const View& view_;
  const std::vector<Id>& component_;
  std::vector<Reached> reached_;
  Id search_ = 0;
  size_t work_ = 0;
};

// If a transaction occurs twice, the walk is two closed walks, and one of them is forbidden too.
bool cut_at_repetition(Cycle& walk) {
  std::unordered_map<Id, ptrdiff_t> seen;
  for (ptrdiff_t i = 0; i < std::ssize(walk); ++i) {
    const auto [earlier, is_new] = seen.try_emplace(walk[i].from, i);
    if (is_new) continue;
    Cycle inner(walk.begin() + earlier->second, walk.begin() + i);
    walk.erase(walk.begin() + earlier->second, walk.begin() + i);
    if (!has_adjacent_rw(inner)) walk = std::move(inner);
    return true;
  }
  return false;
}

}  // namespace

Graph::Graph(const Evidence& evidence, TxnOrder order, std::span<const Edge> more)
    : transactions_(static_cast<Id>(evidence.history.size())), nodes_(evidence.nodes) {
  const std::vector<Edge> real_time =
      order == TxnOrder::kRealTime ? real_time_edges(evidence) : std::vector<Edge>();
  const auto for_each_edge = [&](auto visit) {
    for (const auto edges : {std::span(evidence.edges), more, std::span(real_time)})
      std::ranges::for_each(edges, visit);
    for (Id txn = 0; txn < transactions_ && order != TxnOrder::kAny; ++txn) {
      if (evidence.committed[txn] && evidence.previous[txn] != kNoId)
        visit({evidence.previous[txn], txn, kNoId, EdgeKind::kProcess});
    }
  };
  starts_.assign(nodes_ + 2, 0);
  for_each_edge([&](const Edge& edge) { ++starts_[edge.from + 2]; });
  std::partial_sum(starts_.begin(), starts_.end(), starts_.begin());
  edges_.resize(starts_.back());
  for_each_edge([&](const Edge& edge) { edges_[starts_[edge.from + 1]++] = edge; });
}

// No such edge leaves an info: it may commit at any later time.
std::vector<Edge> Graph::real_time_edges(const Evidence& evidence) {
  const History& history = evidence.history;
  std::vector<Edge> edges;
  edges.reserve(3 * history.size());
  std::vector<Id> acknowledged_at(history.events(), kNoId);
  for (Id txn = 0; txn < transactions_; ++txn)
    if (history[txn].type() == OpType::kOk) acknowledged_at[history[txn].return_position()] = txn;
  Id now = kNoId;  // the helper after all acknowledgements so far
  Position position = 0;
  for (Id txn = 0; txn < transactions_; ++txn) {
    if (!evidence.committed[txn]) continue;
    const Id before = now;
    for (; position < history[txn].invoke_position(); ++position) {
      if (acknowledged_at[position] == kNoId) continue;
      if (now == before) now = nodes_++;
      edges.push_back({acknowledged_at[position], now, kNoId, EdgeKind::kRealTime});
    }
    if (now != before && before != kNoId)
      edges.push_back({before, now, kNoId, EdgeKind::kRealTime});
    if (now != kNoId) edges.push_back({now, txn, kNoId, EdgeKind::kRealTime});
  }
  return edges;
}

View::View(const Graph& graph, ConsistencyModel model)
    : graph_(graph),
      shift_(model.level == IsolationLevel::kSnapshot ? 1 : 0),
      kinds_(edge_kinds(model)) {}

Cycle View::simplified(const Cycle& walk) const {
  const auto continues = [&](const Edge& before, const Edge& edge) {
    const bool is_order = edge.kind == EdgeKind::kProcess || edge.kind == EdgeKind::kRealTime;
    return is_helper(edge.from) || (is_order && edge.kind == before.kind);
  };
  Cycle cycle = walk;
  for (bool changed = true; changed; changed = cut_at_repetition(cycle)) {
    // Start at a dependency: order edges alone form no cycle.
    const auto start = std::ranges::find_if(
        cycle, [&](const Edge& edge) { return edge.key != kNoId && !is_helper(edge.from); });
    std::rotate(cycle.begin(), start, cycle.end());
    for (const Edge& edge : std::exchange(cycle, {})) {
      if (cycle.empty() || !continues(cycle.back(), edge)) cycle.push_back(edge);
      cycle.back().to = edge.to;
    }
  }
  std::rotate(cycle.begin(), std::ranges::min_element(cycle, {}, &Edge::from), cycle.end());
  return cycle;
}

// Tarjan's algorithm, without recursion.
Components find_components(const View& view) {
  struct Frame {
    Id state, arc, low;
  };
  Components components{.of_state = std::vector<Id>(view.states(), kNoId)};
  std::vector<Id> number(view.states(), 0), open;  // kNoId: its component is complete
  std::vector<Frame> frames;
  components.order.reserve(view.states());
  Id numbered = 0;
  const auto enter = [&](Id state) {
    number[state] = ++numbered;
    open.push_back(state);
    frames.push_back({state, view.first_arc(state), numbered});
  };
  const auto complete = [&](Id root) {
    const Id component = open.back() == root ? kNoId : components.count++;
    if (component == kNoId) components.order.push_back(root);
    for (Id state = kNoId; state != root; open.pop_back()) {
      state = open.back();
      number[state] = kNoId;
      components.of_state[state] = component;
    }
  };
  // Most edges lead to later transactions, so starting from the end keeps the stack short.
  for (Id root = view.states(); root-- > 0;) {
    if (number[root] == 0 && !view.is_helper(view.node_of(root))) enter(root);
    while (!frames.empty()) {
      Frame& top = frames.back();
      if (top.arc <= view.last_arc(top.state)) {
        const Id next = view.follow(top.state, top.arc++);
        if (next != kNoId && number[next] != 0) top.low = std::min(top.low, number[next]);
        if (next != kNoId && number[next] == 0) enter(next);
        continue;
      }
      const Frame done = top;
      frames.pop_back();
      if (done.low == number[done.state]) complete(done.state);
      if (!frames.empty()) frames.back().low = std::min(frames.back().low, done.low);
    }
  }
  return components;
}

// The shortest cycle of a component would take quadratic time, so this tries a few starts.
std::vector<Cycle> short_cycles(const View& view, const Components& components, size_t limit) {
  if (components.count == 0) return {};
  constexpr size_t kStarts = 32;
  const size_t work_max = 1'000'000 + size_t{10} * view.states();
  std::vector<std::vector<Id>> members;
  std::vector<Id> place(components.count, kNoId);
  for (Id state = 0; state < view.states() && !view.is_helper(view.node_of(state)); ++state) {
    const Id component = components.of_state[state];
    if (component == kNoId) continue;
    if (place[component] == kNoId && members.size() < limit) {
      place[component] = static_cast<Id>(members.size());
      members.emplace_back();
    }
    if (place[component] != kNoId) members[place[component]].push_back(state);
  }
  CycleFinder finder(view, components);
  std::vector<Cycle> cycles;
  for (const std::vector<Id>& states : members) {
    Cycle& best = cycles.emplace_back(finder.through(states[0]));
    const size_t stride = states.size() / kStarts + 1;
    for (size_t i = stride; i < states.size() && best.size() > 2 && finder.work() < work_max;
         i += stride) {
      if (Cycle other = finder.through(states[i]); other.size() < best.size())
        best = std::move(other);
    }
  }
  return cycles;
}

bool has_adjacent_rw(const Cycle& cycle) {
  for (size_t i = 0; i < cycle.size(); ++i)
    if (cycle[i].kind == EdgeKind::kRw && cycle[(i + 1) % cycle.size()].kind == EdgeKind::kRw)
      return true;
  return false;
}

}  // namespace assay::txn
