#include "checkers/history/time_order.h"

#include <algorithm>
#include <map>
#include <span>
#include <tuple>
#include <unordered_map>
#include <unordered_set>

#include "checkers/history/formatting.h"

namespace assay {
namespace {

enum class EventKind : uint8_t { kInvocation, kOther, kCompletion };  // the order of ties

struct TimedEvent {
  Nanos time;
  EventKind kind;
  uint32_t id;  // of the client operation, or an index into the other lines
};

using OtherLines = std::vector<std::pair<Position, const Op*>>;

OtherLines other_lines(const History& history) {
  OtherLines lines;
  for (const NemesisOp& op : history.nemesis()) {
    lines.emplace_back(op.invoke_position, &op.invocation);
    if (op.return_position != kOpen) lines.emplace_back(op.return_position, &op.completion);
  }
  for (const Observation& seen : history.observations())
    lines.emplace_back(seen.position, &seen.op);
  std::sort(lines.begin(), lines.end());
  return lines;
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

void sort_events(const History& history, std::vector<TimedEvent>& events) {
  // Files are nearly in order, which suits a merge sort.
  std::stable_sort(events.begin(), events.end(), [](const TimedEvent& a, const TimedEvent& b) {
    return a.time != b.time ? a.time < b.time : std::tie(a.kind, a.id) < std::tie(b.kind, b.id);
  });
  for (auto first = events.begin(); first != events.end();) {
    const auto last = std::find_if(first, events.end(),
                                   [&](const TimedEvent& e) { return e.time != first->time; });
    if (last - first > 1) keep_processes_in_order(history, {first, last});
    first = last;
  }
}

// Gives each open operation a process that has no other. New ones are not reused, which would
// invent a session.
class ProcessLanes {
 public:
  explicit ProcessLanes(const History& history) {
    for (size_t id = 0; id < history.size(); ++id) is_busy_.try_emplace(history[id].process().id);
  }
  Process start(const Operation& op) {
    if (!std::exchange(is_busy_[op.process().id], true)) return op.process();
    ++moved_;
    while (is_busy_.contains(next_)) ++next_;
    return lanes_[op.id()] = Process{next_++};
  }
  Process end(const Operation& op) {
    if (const auto lane = lanes_.extract(op.id())) return lane.mapped();
    is_busy_[op.process().id] = false;
    return op.process();
  }
  size_t moved() const { return moved_; }

 private:
  std::unordered_map<int64_t, bool> is_busy_;  // of each process in the history
  std::unordered_map<size_t, Process> lanes_;  // by operation
  int64_t next_ = 0;
  size_t moved_ = 0;
};

void copy_description(const History& history, HistoryBuilder& builder) {
  builder.set_header(history.header());
  builder.set_source(history.source());
  builder.allow_decreasing_times();
  for (const std::string& warning : history.warnings()) builder.warn(warning);
}

}  // namespace

Result<History> sorted_by_time(const History& history) {
  auto events = client_events(history);
  if (!events) return events.error();
  const OtherLines others = other_lines(history);
  for (uint32_t i = 0; i < others.size(); ++i)
    events->push_back({others[i].second->time, EventKind::kOther, i});
  sort_events(history, *events);

  HistoryBuilder builder;
  copy_description(history, builder);
  ProcessLanes lanes(history);
  for (const TimedEvent& event : *events) {
    Op line;
    Position position = 0;
    if (event.kind == EventKind::kOther) {
      line = *others[event.id].second;
      position = others[event.id].first;
    } else if (const Operation op = history[event.id]; event.kind == EventKind::kInvocation) {
      line = op.invocation();
      line.process = lanes.start(op);
      position = op.invoke_position();
    } else {
      line = op.completion();
      line.process = lanes.end(op);
      position = op.return_position();
    }
    line.index = -1;
    if (auto added = builder.add(line, history.place_of(position)); !added)
      return input_error(
          fmt::format("{}: after sorting by time: {}", history.source(), added.error().message));
  }
  if (lanes.moved() > 0)
    builder.warn(
        fmt::format("operations that overlap or touch another of their process got a new "
                    "process number and count as concurrent with it: {}",
                    lanes.moved()));
  return builder.build();
}

History starting_at_zero(const History& history) {
  Nanos earliest = kNever, latest;
  history.for_each_line([&](const Op& line) {
    if (line.time.count >= 0) earliest = std::min(earliest, line.time);
    if (line.time < kReturnsLast) latest = std::max(latest, line.time);
  });
  HistoryBuilder builder;
  copy_description(history, builder);
  Position position = 0;
  history.for_each_line([&](Op line) {
    if (line.time == kReturnsLast) line.time = std::max(earliest, latest + Nanos{1});
    if (line.time.count >= 0) line.time -= earliest;
    const auto added = builder.add(line, history.place_of(position++));
    ASSAY_CHECK(added.ok(), "%s", added.ok() ? "" : added.error().message.c_str());
  });
  return builder.build();
}

}  // namespace assay
