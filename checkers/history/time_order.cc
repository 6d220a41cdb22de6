#include "checkers/history/time_order.h"

#include <algorithm>
#include <functional>
#include <map>
#include <span>
#include <tuple>
#include <unordered_map>
#include <unordered_set>

#include "checkers/base/formatting.h"
#include "checkers/history/changed_lines.h"

namespace assay {
namespace {

enum class EventKind : uint8_t { kInvocation, kOther, kCompletion };  // the order of ties

struct TimedEvent {
  Nanos time;
  EventKind kind;
  uint32_t id;  // of the client operation, or the position of another line
};

void add_other_lines(const History& history, std::vector<TimedEvent>& events) {
  for (const NemesisOp& op : history.nemesis()) {
    events.push_back({op.invocation.time, EventKind::kOther, op.invoke_position});
    if (op.return_position != kOpen)
      events.push_back({op.completion.time, EventKind::kOther, op.return_position});
  }
  for (const Observation& seen : history.observations())
    events.push_back({seen.op.time, EventKind::kOther, seen.position});
}

Result<std::vector<TimedEvent>> client_events(const History& history) {
  std::vector<TimedEvent> events;
  events.reserve(history.events());
  for (uint32_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    const Nanos start = op.invoke_time(), end = op.return_time();
    if (start.count < 0) return history.error_at(op, "expected a time to sort by, found none");
    events.push_back({start, EventKind::kInvocation, id});
    if (op.type() == OpType::kInfo && (end == kNever || end.count < 0)) continue;
    if (end.count < 0) return history.error_at_answer(op, "expected a time to sort by, found none");
    if (end < start)
      return history.error_at_answer(op,
                                     "expected a return time at or after the call time, found "
                                     "an earlier one");
    events.push_back({end, EventKind::kCompletion, id});
  }
  return events;
}

// Among events of one instant, puts those of a process that both ends an operation and starts
// another between the other invocations and the other completions. Doing so for two processes
// invents an order between them, which is harmless only if they share no key and no revisions.
void keep_processes_in_order(const History& history, std::span<TimedEvent> tied) {
  struct Chain {
    std::optional<uint32_t> last_started;
    bool is_needed = false, is_kept = false, has_revisions = false;
    std::vector<Symbol> keys;
  };
  std::map<int64_t, Chain> chains;  // by process
  for (const TimedEvent& event : tied) {
    if (event.kind == EventKind::kOther) continue;
    const Operation op = history[event.id];
    Chain& chain = chains[op.process().id];
    if (event.kind == EventKind::kInvocation) chain.last_started = event.id;
    chain.is_needed = chain.is_needed || chain.last_started.value_or(event.id) != event.id;
    chain.has_revisions = chain.has_revisions || !op.revision().none();
    chain.keys.push_back(op.key());
  }
  std::unordered_set<Symbol> taken;
  for (auto& [process, chain] : chains) {
    if (!chain.is_needed || (chain.has_revisions && !taken.empty()) ||
        std::ranges::any_of(chain.keys, [&](Symbol key) { return taken.contains(key); }))
      continue;
    chain.is_kept = true;
    taken.insert(chain.keys.begin(), chain.keys.end());
    if (chain.has_revisions) break;
  }
  const auto rank = [&](const TimedEvent& event) {
    if (event.kind == EventKind::kOther || !chains[history[event.id].process().id].is_kept)
      return std::tuple(event.kind, int64_t{-1}, Nanos{-1}, event.id, event.kind);
    const Operation op = history[event.id];
    return std::tuple(EventKind::kOther, op.process().id, op.invoke_time(), event.id, event.kind);
  };
  if (!taken.empty()) std::ranges::sort(tied, {}, rank);
}

// A merge sort that merges only where the halves overlap, because files are nearly in order.
void merge_sort(std::span<TimedEvent> events) {
  const auto is_before = [](const TimedEvent& a, const TimedEvent& b) {
    return a.time != b.time ? a.time < b.time : std::tie(a.kind, a.id) < std::tie(b.kind, b.id);
  };
  constexpr size_t kShort = 16;
  if (events.size() <= kShort) return std::sort(events.begin(), events.end(), is_before);
  const auto early = events.first(events.size() / 2), late = events.subspan(early.size());
  merge_sort(early);
  merge_sort(late);
  const auto middle = events.begin() + std::ssize(early);
  std::inplace_merge(std::upper_bound(events.begin(), middle, late.front(), is_before), middle,
                     std::lower_bound(middle, events.end(), early.back(), is_before), is_before);
}

void sort_events(const History& history, std::vector<TimedEvent>& events) {
  merge_sort(events);
  for (auto first = events.begin(); first != events.end();) {
    const auto last = std::find_if(first, events.end(),
                                   [&](const TimedEvent& e) { return e.time != first->time; });
    if (last - first > 1) keep_processes_in_order(history, {first, last});
    first = last;
  }
}

// Gives each open operation a process that has no other, and returns how many needed a new one. New
// ones are not reused, which would invent a session.
size_t separate_overlaps(History& history) {
  std::unordered_map<int64_t, Position> busy_until;  // of each process in the history
  std::vector<size_t> overlapping;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    Position& until = busy_until[op.process().id];
    if (op.invoke_position() < until)
      overlapping.push_back(id);
    else
      until = op.return_position();
  }
  int64_t next = 0;
  for (const size_t id : overlapping) {
    while (busy_until.contains(next)) ++next;
    history.set_process(id, Process{next++});
  }
  return overlapping.size();
}

Result<std::vector<Position>> positions_by_time(const History& history) {
  auto events = client_events(history);
  if (!events) return events.error();
  add_other_lines(history, *events);
  sort_events(history, *events);
  std::vector<Position> order;
  order.reserve(events->size());
  for (const auto& [time, kind, id] : *events)
    order.push_back(kind == EventKind::kOther        ? id
                    : kind == EventKind::kInvocation ? history[id].invoke_position()
                                                     : history[id].return_position());
  return order;
}

}  // namespace

Result<History> sorted_by_time(History&& history) {
  const auto order = positions_by_time(history);
  if (!order) return order.error();
  if (auto sorted = history.sort_lines(*order); !sorted)
    return input_error(
        fmt::format("{}: after sorting by time: {}", history.source(), sorted.error().message));
  if (const size_t moved = separate_overlaps(history); moved > 0)
    history.warn(
        fmt::format("operations that overlap or touch another of their process got a new "
                    "process number and count as concurrent with it: {}",
                    moved));
  return std::move(history);
}

Result<History> sorted_by_time(const History& history) {
  auto copy = with_changed_lines(history, [](Op&) {});
  if (!copy) return copy;
  return sorted_by_time(std::move(*copy));
}

History starting_at_zero(const History& history) {
  Nanos earliest = kNever, latest;
  history.for_each_line([&](const Op& line) {
    if (line.time.count >= 0) earliest = std::min(earliest, line.time);
    if (line.time < kReturnsLast) latest = std::max(latest, line.time);
  });
  auto shifted = with_changed_lines(history, [&](Op& line) {
    if (line.time == kReturnsLast) line.time = std::max(earliest, latest + Nanos{1});
    if (line.time.count >= 0) line.time = line.time - earliest;
  });
  ASSAY_CHECK(shifted.ok(), "%s", shifted.ok() ? "" : shifted.error().message.c_str());
  return std::move(*shifted);
}

}  // namespace assay
