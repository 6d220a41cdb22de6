#include "checkers/invariants/seen_deletes.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>
#include <unordered_map>

namespace assay {
namespace seen_deletes {
namespace {

// A set of deletes. Whoever has seen one of a node's deletes has also seen those that the node had
// acknowledged earlier, so a number for each node is enough.
class DeleteSet {
 public:
  void add_first(size_t node, size_t count) { counts_[node] = std::max(counts_[node], count); }
  void add(const DeleteSet& other) {
    for (const auto& [node, count] : other.counts_) add_first(node, count);
  }
  size_t size() const {
    return std::accumulate(counts_.begin(), counts_.end(), size_t{0},
                           [](size_t sum, const auto& entry) { return sum + entry.second; });
  }

 private:
  std::map<size_t, size_t> counts_;
};

// What a node's reads have shown since it last may have forgotten.
struct Returned {
  const KeyEvent* first = nullptr;  // by invocation
  const KeyEvent* last_value = nullptr;
  DeleteSet seen;
  DeleteSet replaced;  // by the values
  std::vector<const KeyEvent*> sightings;
};

struct Replica {
  std::vector<Position> deletes;  // their acknowledgements, ascending
  DeleteSet acknowledged;
  Returned returned;
};

// Follows the invocations and completions of one key in their order.
class DeleteSpread {
 public:
  DeleteSpread(std::span<const KeyEvent* const> deletes, const KeyTrack& track,
               const History& history, const Witnesses& witnesses)
      : history_(history), witnesses_(witnesses), initial_(history.header().initial_of(track.key)) {
    for (const KeyEvent* one : deletes) {
      invocations_.push_back(one->call);
      replicas_[node_of(*one)].deletes.push_back(one->ret);
    }
    std::ranges::sort(invocations_);
    for (auto& [node, replica] : replicas_) std::ranges::sort(replica.deletes);
    ++sources_[initial_];
    for (const KeyEvent& event : track.events)
      if (event.did == Did::kWrite && event.may_have_happened()) ++sources_[event.value];
  }

  void begin(const KeyEvent& event) {
    if (event.deletes()) return;
    const Replica& replica = replica_at(event);
    if (event.did == Did::kRead) {
      if (event.value.is_null()) open_[&event] = shown_by_absence(replica.returned, event);
      return;
    }
    DeleteSet& seen = open_[&event] = replica.acknowledged;
    seen.add(replica.returned.seen);
    if (const Operation op = history_[event.id]; op.f() == f::cas && !event.guarded()) {
      const Value expected = op.argument().as_array()[0];
      seen.add(expected.is_null() ? shown_by_absence(replica.returned, event) : seen_by_[expected]);
    }
    if (sources_.at(event.value) == 1) seen_by_[event.value] = seen;
    if (seen.size() == invocations_.size())
      recreations_.push_back({&event, replica.returned.sightings});
  }

  void end(const KeyEvent& event) {
    const auto open = open_.extract(&event);
    if (witnesses_.place_of(history_[event.id]).is_null()) return;
    Replica& replica = replica_at(event);
    if (event.deletes()) {
      // It passes nothing on, because a delete of an absent key may leave no trace.
      replica.acknowledged.add_first(node_of(event), count_before(replica.deletes, event.ret + 1));
    } else if (event.did == Did::kWrite) {
      replica.acknowledged.add(open.mapped());
    } else {
      note_read(event, open ? open.mapped() : seen_by_[event.value], replica.returned);
    }
  }

  const std::vector<Recreation>& recreations() const { return recreations_; }

 private:
  static size_t count_before(const std::vector<Position>& ascending, Position end) {
    return std::ranges::lower_bound(ascending, end) - ascending.begin();
  }

  size_t node_of(const KeyEvent& event) {
    return nodes_.try_emplace(witnesses_.place_of(history_[event.id]), nodes_.size()).first->second;
  }

  Replica& replica_at(const KeyEvent& event) {
    Replica& replica = replicas_[node_of(event)];
    if (const KeyEvent* first = replica.returned.first;
        first != nullptr && witnesses_.may_forget_between(history_[first->id], history_[event.id]))
      replica.returned = {};
    return replica;
  }

  // The node's own writes are no proof that it had a value, because its reads may lag behind them.
  DeleteSet shown_by_absence(const Returned& before, const KeyEvent& sighting) const {
    const size_t begun = count_before(invocations_, sighting.ret);
    if ((before.last_value == nullptr && initial_.is_null()) || begun != before.replaced.size() + 1)
      return {};
    DeleteSet acknowledged;
    for (const auto& [node, replica] : replicas_)
      if (const size_t count = count_before(replica.deletes, sighting.ret); count > 0)
        acknowledged.add_first(node, count);
    return acknowledged.size() == begun ? acknowledged : DeleteSet();
  }

  static void note_read(const KeyEvent& read, const DeleteSet& shown, Returned& returned) {
    if (returned.first == nullptr || read.call < returned.first->call) returned.first = &read;
    if (!read.value.is_null()) {
      returned.last_value = &read;
      returned.replaced.add(shown);
    }
    const size_t known = returned.seen.size();
    returned.seen.add(shown);
    if (returned.seen.size() == known) return;
    returned.sightings = {&read};
    if (read.value.is_null() && returned.last_value != nullptr)
      returned.sightings.push_back(returned.last_value);
  }

  const History& history_;
  const Witnesses& witnesses_;
  const Value initial_;
  std::vector<Position> invocations_;  // of the deletes, ascending
  std::unordered_map<Value, size_t, ValueHasher> nodes_, sources_;
  std::map<size_t, Replica> replicas_;
  // Only a value with one source says which write it is of.
  std::unordered_map<Value, DeleteSet, ValueHasher> seen_by_;
  std::unordered_map<const KeyEvent*, DeleteSet> open_;  // what a write saw, or an absence shows
  std::vector<Recreation> recreations_;
};

enum class Line : uint8_t { kInvocation, kCompletion };

}  // namespace
}  // namespace seen_deletes

std::vector<Recreation> writes_after_all(std::span<const KeyEvent* const> deletes,
                                         const KeyTrack& track, const History& history,
                                         const Witnesses& witnesses) {
  using seen_deletes::Line;
  if (!std::ranges::all_of(deletes, &KeyEvent::ok)) return {};
  std::vector<std::tuple<Position, Line, const KeyEvent*>> lines;
  for (const KeyEvent& event : track.events) {
    if (!event.ok() || event.did == Did::kGuard) continue;
    lines.emplace_back(event.call, Line::kInvocation, &event);
    lines.emplace_back(event.ret, Line::kCompletion, &event);
  }
  std::ranges::sort(lines);
  seen_deletes::DeleteSpread spread(deletes, track, history, witnesses);
  for (const auto& [position, line, event] : lines)
    line == Line::kInvocation ? spread.begin(*event) : spread.end(*event);
  return spread.recreations();
}

}  // namespace assay
