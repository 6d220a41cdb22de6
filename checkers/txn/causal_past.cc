#include "checkers/txn/causal_past.h"

#include <algorithm>
#include <unordered_map>

namespace assay::txn {
namespace {

using Session = std::vector<Id>;

// Nothing follows an info, so it stands alone unless it is the last of its process.
std::vector<Session> sessions_of(const Evidence& evidence) {
  const auto count = static_cast<Id>(evidence.history.size());
  std::vector<Id> next(count, kNoId);
  for (Id txn = 0; txn < count; ++txn)
    if (evidence.committed[txn] && evidence.previous[txn] != kNoId)
      next[evidence.previous[txn]] = txn;
  std::vector<Session> sessions;
  for (Id first = 0; first < count; ++first) {
    const Id previous = evidence.previous[first];
    if (!evidence.committed[first] || (previous != kNoId && next[previous] == first)) continue;
    Session& session = sessions.emplace_back();
    for (Id txn = first; txn != kNoId; txn = next[txn]) session.push_back(txn);
  }
  return sessions;
}

// The writes of one session. A bound stands for those with a lower id.
class SessionWrites {
 public:
  explicit SessionWrites(const Writes& writes) : writes_(writes), by_key_(writes.keys()) {}

  bool take(const Session& session) {  // false if it has no writes
    for (const Id key : std::exchange(keys_, {})) by_key_[key].clear();
    for (const Id txn : session) {
      for (Id write = writes_.first_of(txn); write < writes_.first_of(txn + 1); ++write) {
        keys_.push_back(writes_[write].key);
        by_key_[keys_.back()].push_back(write);
      }
    }
    return !keys_.empty();
  }

  Id last_between(Id key, Id lower, Id upper) const {  // kNoId if there is none
    const auto after = std::ranges::lower_bound(by_key_[key], upper);
    return after != by_key_[key].begin() && after[-1] >= lower ? after[-1] : kNoId;
  }

 private:
  const Writes& writes_;
  std::vector<std::vector<Id>> by_key_;
  std::vector<Id> keys_;
};

// How far one session's writes have spread.
class Spread {
 public:
  Spread(const Evidence& evidence, const Session& session)
      : evidence_(evidence), bounds_(evidence.history.size()), prefixes_(evidence.lists.size()) {
    for (const Id txn : session) bounds_[txn] = evidence.writes.first_of(txn + 1);
  }

  // The bound of its past. Those of the past must have been computed.
  Id compute(Id txn) {
    Id bound = evidence_.previous[txn] == kNoId ? 0 : bounds_[evidence_.previous[txn]];
    for (const ExternalRead& read : evidence_.reads_of(txn))
      bound = std::max(bound, bound_of(read));
    bounds_[txn] = std::max(bounds_[txn], bound);
    return bound;
  }

  // Of the writers that a read saw, with their pasts.
  Id bound_of(const ExternalRead& read) {
    const auto of_write = [&](Id write) { return bounds_[evidence_.writes[write].txn]; };
    if (!evidence_.is_list()) return read.found == kNoId ? 0 : of_write(read.found);
    std::vector<Id>& prefixes = prefixes_[read.key];
    if (prefixes.empty()) prefixes.push_back(0);
    for (size_t i = prefixes.size() - 1; i < read.found; ++i)
      prefixes.push_back(std::max(prefixes[i], of_write(evidence_.lists[read.key][i])));
    return prefixes[read.found];
  }

 private:
  const Evidence& evidence_;
  std::vector<Id> bounds_;                 // by transaction, of itself and its past
  std::vector<std::vector<Id>> prefixes_;  // by key and length of a list
};

}  // namespace

bool visit_session_past(const Evidence& evidence, const PastVisitor& visit) {
  SessionWrites writes(evidence.writes);
  for (const Session& session : sessions_of(evidence)) {
    writes.take(session);
    for (const Id txn : session) {
      for (const ExternalRead& read : evidence.reads_of(txn)) {
        const Id write = writes.last_between(read.key, 0, evidence.writes.first_of(txn));
        if (write != kNoId && !visit(read, write)) return false;
      }
    }
  }
  return true;
}

bool visit_causal_past(const Evidence& evidence, std::span<const Id> order, SearchLimit limit,
                       const PastVisitor& visit) {
  const std::vector<Session> sessions = sessions_of(evidence);
  const size_t size = order.size() + evidence.reads.size();
  if (limit.effort == Effort::kBrief && sessions.size() * size > 4 * limit.steps_for(size))
    return false;
  SessionWrites writes(evidence.writes);
  for (const Session& session : sessions) {
    if (!writes.take(session)) continue;
    if (limit.budget.exhausted()) return false;
    Spread spread(evidence, session);
    for (auto txn = order.rbegin(); txn != order.rend(); ++txn) {
      const Id bound = spread.compute(*txn);
      for (const ExternalRead& read : evidence.reads_of(*txn)) {
        const Id before = evidence.is_list() ? 0 : spread.bound_of(read);
        const Id write = before < bound ? writes.last_between(read.key, before, bound) : kNoId;
        if (write != kNoId && !visit(read, write)) return false;
      }
    }
  }
  return true;
}

// Searches backwards, breadth first. Any number of steps within a process is one edge.
std::vector<Edge> causal_path(const Evidence& evidence, Id from, Id to) {
  std::unordered_map<Id, Edge> onward;
  std::vector<Id> queue{to};
  const auto reach = [&](const Edge& edge) {
    if (onward.try_emplace(edge.from, edge).second) queue.push_back(edge.from);
  };
  std::vector<bool> is_passed(evidence.history.size());  // its whole process before it is reached
  for (size_t i = 0; !onward.contains(from); ++i) {
    const Id txn = queue.at(i);
    for (Id at = txn; evidence.previous[at] != kNoId && !is_passed[at];
         at = evidence.previous[at]) {
      is_passed[at] = true;
      reach({evidence.previous[at], txn, kNoId, EdgeKind::kProcess});
    }
    for (const ExternalRead& read : evidence.reads_of(txn)) {
      for (const Id write : evidence.writes_in(read))
        reach({evidence.writes[write].txn, txn, read.key, EdgeKind::kWr});
    }
  }
  std::vector<Edge> path{onward.at(from)};
  while (path.back().to != to) path.push_back(onward.at(path.back().to));
  return path;
}

}  // namespace assay::txn
