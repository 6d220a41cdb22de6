#include "checkers/events/kept_tokens.h"

#include <algorithm>
#include <unordered_map>

#include "checkers/claims/claimed.h"
#include "checkers/witness/findings.h"

namespace assay {
namespace {

class NoOpMarker {
 public:
  NoOpMarker(const History& history, KeyTrack& track) : history_(history), events_(track.events) {
    sources_[history.header().initial_of(track.key)].is_initial = true;
    Position first_write = kOpen;
    for (const KeyEvent& event : events_) {
      if (event.did != Did::kWrite || !event.may_have_happened()) continue;
      first_write = std::min(first_write, event.call);
      sources_[event.value].calls.push_back(event.call);
    }
    for (const KeyEvent& event : events_) {
      if (!event.ok() || event.value.is_null()) continue;
      if (event.ret < first_write) sources_[event.value].is_initial = true;
      if (event.revision.none()) continue;
      const KeyEvent*& first = first_seen_[event.revision];
      if (first == nullptr || event.ret < first->ret) first = &event;
    }
  }

  void mark() {
    std::unordered_map<Token, std::vector<KeyEvent*>, TokenHasher> by_token;
    for (KeyEvent& write : events_) {
      if (write.did != Did::kWrite || write.deletes() || !write.may_have_happened()) continue;
      if (write.ok() && !has_own_token(write) && may_find_its_value(write)) {
        write.may_be_no_op = true;
        write.revision = Token();
      }
      if (write.ok() && !write.revision.none()) {
        by_token[write.revision].push_back(&write);
      } else {
        Position& first = sources_[write.value].first_tokenless;
        first = std::min(first, write.call);
      }
    }
    for (const auto& [token, writes] : by_token) mark_writes_of(token, writes);
  }

 private:
  // What may have given the key one value.
  struct Sources {
    bool is_initial = false;
    std::vector<Position> calls;  // ascending
    Position first_tokenless = kOpen;
  };

  bool has_own_token(const KeyEvent& write) const {
    const Operation op = history_[write.id];
    return !write.revision.none() &&
           (op.f() != f::txn || op.return_extra()["revisions"].is_array());
  }

  bool expects_another_value(const KeyEvent& write) const {
    if (write.creates()) return true;
    if (write.guarded()) {
      const auto seen = first_seen_.find(write.expected);
      return seen != first_seen_.end() && seen->second->value != write.value;
    }
    const Operation op = history_[write.id];
    return op.f() == f::cas && op.argument().as_array()[0] != write.value;
  }

  bool may_find_its_value(const KeyEvent& write) const {
    const Sources& sources = sources_.at(write.value);
    const bool has_another = sources.calls.size() > 1 && sources.calls[1] < write.ret;
    return (sources.is_initial || has_another) && !expects_another_value(write);
  }

  // When an acknowledged write had certainly replaced a state; kOpen if none had before `until`.
  Position replaced_by(Token token, const KeyEvent& seen, Position until) const {
    Position end = kOpen;
    for (auto later = std::ranges::upper_bound(events_, seen.ret, {}, &KeyEvent::call);
         later != events_.end() && later->call < std::min(end, until); ++later) {
      const bool has_other_token = !later->revision.none() && later->revision != token;
      if (later->accepted() && (has_other_token || later->value != seen.value))
        end = std::min(end, later->ret);
    }
    return end;
  }

  // Of the writes that returned one token, by call, marks all that need not have made it. None is
  // marked if no order explains them, so that the checkers report them as without the claim.
  void mark_writes_of(Token token, const std::vector<KeyEvent*>& writes) const {
    const KeyEvent& seen = *first_seen_.at(token);
    const auto differs = [&](const KeyEvent* write) { return write->value != seen.value; };
    const Position last_call = writes.back()->call;
    if (std::ranges::any_of(writes, differs) || replaced_by(token, seen, last_call) < last_call)
      return;
    const auto must_make = [&](const KeyEvent* write) {
      return write->guarded() ? write->expected != token : expects_another_value(*write);
    };
    const auto can_make = [&](const KeyEvent* write) {
      return write->expected != token && write->call < seen.ret;
    };
    if (std::ranges::any_of(writes, must_make)) {
      for (KeyEvent* write : writes) write->may_be_no_op = !must_make(write);
      return;
    }
    const Sources& sources = sources_.at(seen.value);
    const bool has_silent_maker = sources.is_initial || sources.first_tokenless < seen.ret;
    const auto makers = std::ranges::count_if(writes, can_make) + (has_silent_maker ? 1 : 0);
    if (makers == 0) return;
    for (KeyEvent* write : writes) write->may_be_no_op = makers > 1 || !can_make(write);
  }

  const History& history_;
  std::vector<KeyEvent>& events_;
  std::unordered_map<Value, Sources, ValueHasher> sources_;
  std::unordered_map<Token, const KeyEvent*, TokenHasher> first_seen_;  // by return
};

}  // namespace

void mark_possible_no_ops(const History& history, KeyTrack& track) {
  NoOpMarker(history, track).mark();
}

std::vector<bool> possible_no_ops(const History& history) {
  std::vector<bool> marked(history.size());
  if (!claimed::no_op_keeps_token(history.header().raw)) return marked;
  const KeyEvents events(history);
  for (const KeyTrack& track : events.keys())
    for (const KeyEvent& event : track.events)
      if (event.may_be_no_op) marked[event.id] = true;
  return marked;
}

bool shows_kept_token(const History& history, Symbol key, std::span<const KeyEvent> witness) {
  if (claimed::no_op_keeps_token(history.header().raw)) return false;
  std::unordered_set<uint32_t> suspects;
  for (const KeyEvent& write : witness) {
    if (!write.accepted() || write.deletes()) continue;
    const auto has_its_token = [&](const KeyEvent& other) {
      return other.id != write.id && other.revision == write.revision;
    };
    if (write.revision.none()
            ? write.guarded()
            : write.revision == write.expected || std::ranges::any_of(witness, has_its_token))
      suspects.insert(write.id);
  }
  if (suspects.empty()) return false;
  const KeyEvents events(history, std::unordered_set<Symbol>{key});
  if (events.keys().empty()) return false;
  KeyTrack track = events.keys().front();
  mark_possible_no_ops(history, track);
  return std::ranges::any_of(track.events, [&](const KeyEvent& event) {
    return event.may_be_no_op && suspects.contains(event.id);
  });
}

}  // namespace assay
