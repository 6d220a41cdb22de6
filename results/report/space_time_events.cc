#include "results/report/space_time_events.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "results/measure/anomaly_time.h"
#include "results/report/markup.h"

namespace assay::report {
namespace {

constexpr size_t kTraceEventsMax = 120;
constexpr int kMessagesAfterChange = 1;  // per link and type
constexpr size_t kLastMessages = 12;

int node_index(const Report& report, std::string_view name) {
  const auto& nodes = report.history.header().nodes;
  const auto found = std::ranges::find(nodes, name);
  return found == nodes.end() ? -1 : static_cast<int>(found - nodes.begin());
}

std::optional<TraceEvent> message_event(const Report& report, const Op& line) {
  const Value& value = line.value;
  const std::string_view fault = value.text_or("fault", ""), detail = value.text_or("detail", "");
  TraceEvent event{.time = line.time,
                   .node = node_index(report, value.text_or("to", "")),
                   .text = fmt::format("{} to {}: {}", value.text_or("from", ""),
                                       value.text_or("to", ""), value.text_or("type", "")),
                   .type = std::string(value.text_or("type", "")),
                   .sender = node_index(report, value.text_or("from", "")),
                   .sent = std::min(line.time, Nanos{value.int_or("sent", 0)}),
                   .delivered = value.bool_or("delivered", false),
                   .disturbed = !fault.empty()};
  if (event.node < 0 || event.sender < 0) return std::nullopt;
  if (!detail.empty()) event.text += fmt::format(", {}", detail);
  if (event.disturbed || !event.delivered)
    event.text += fmt::format(" ({})", event.disturbed ? fault : "receiver down");
  return event;
}

std::optional<TraceEvent> observed_event(const Report& report, const Op& line) {
  if (line.f == f::message) return message_event(report, line);
  const Value& value = line.value;
  const std::string_view name = value.text_or("node", "");
  TraceEvent event{.time = line.time, .node = node_index(report, name)};
  if (event.node < 0) return std::nullopt;
  if (line.f == f::role) {
    event.kind = TraceKind::kRole;
    event.role = value.text_or("role", "");
    event.term = value.int_or("term", 0);
    event.text = fmt::format("{} is {} in term {}", name, event.role, event.term);
  } else if (line.f == f::exit) {
    event.kind = TraceKind::kCrash;
    event.disturbed = value.bool_or("expected", false);
    event.text = fmt::format("{} {}", name, event.disturbed ? "crashes" : "exits unexpectedly");
  } else if (line.f == f::invariant) {
    event.kind = TraceKind::kViolation;
    event.text = fmt::format("{}: {}", value.text_or("name", ""), value.text_or("text", ""));
  } else {
    return std::nullopt;
  }
  return event;
}

std::string fault_label(const FaultInterval& fault) {
  std::vector<std::string> struck;
  for (const auto* links : {&fault.cut, &fault.delayed, &fault.faulty})
    for (const auto& [from, to] : *links)
      struck.push_back(fmt::format("{}>{}", from.text(), to.text()));
  if (!fault.of_links())
    for (const Symbol victim : fault.victims) struck.emplace_back(victim.text());
  return fmt::format("begins: {} {}", fault.kind, fmt::join(struck, " "));
}

void add_faults_and_operations(const Report& report, std::vector<TraceEvent>& events) {
  for (const FaultInterval& fault : fault_intervals(report.history)) {
    events.push_back({.kind = TraceKind::kFault, .time = fault.asked, .text = fault_label(fault)});
    events.push_back({.kind = TraceKind::kFault, .time = fault.end, .text = "ends: " + fault.kind});
  }
  for (const Operation& operation : report.witness_operations) {
    const bool ok = operation.type() == OpType::kOk;
    events.push_back(
        {.kind = TraceKind::kOperation,
         .time = ok ? operation.return_time() : operation.invoke_time(),
         .node = node_index(report, operation.node().text()),
         .text = fmt::format("client: {} {} {} ({})", operation.f().text(), operation.key().text(),
                             (ok ? operation.result() : operation.argument()).to_json(),
                             to_string(operation.type()))});
  }
}

// Between two changes of roles or faults, further messages of a type on a link show nothing new.
void drop_routine_messages(std::vector<TraceEvent>& events) {
  std::map<std::tuple<int, int, std::string, bool, bool>, int> seen;
  std::vector<TraceEvent> kept;
  for (size_t i = 0; i < events.size(); ++i) {
    TraceEvent& event = events[i];
    if (event.kind == TraceKind::kMessage) {
      const bool is_last = i + kLastMessages >= events.size();
      const bool routine = event.type.starts_with("heartbeat") && !event.disturbed;
      const int count =
          ++seen[{event.sender, event.node, event.type, event.delivered, event.disturbed}];
      if (!is_last && (routine || count > kMessagesAfterChange)) continue;
    } else if (event.kind != TraceKind::kOperation) {
      seen.clear();
    }
    kept.push_back(std::move(event));
  }
  events = std::move(kept);
}

}  // namespace

Trace select_trace(const Report& report) {
  const auto& lines = report.history.observations();
  if (lines.empty() || report.history.header().raw["spec"]["set"]["sim.trace"] != Value("true"))
    return {};
  std::vector<TraceEvent> events;
  for (const Observation& line : lines)
    if (auto event = observed_event(report, line.op)) events.push_back(std::move(*event));
  add_faults_and_operations(report, events);
  Nanos end = std::min(anomaly_time(report.history, report.verdict), lines.back().op.time);
  for (const PhaseChange& change : phase_changes(report.history))
    if (change.phase == "end") end = std::min(end, change.begin);
  std::erase_if(events, [&](const TraceEvent& event) { return event.time > end; });
  std::ranges::stable_sort(events, {}, &TraceEvent::time);
  drop_routine_messages(events);

  Trace trace;
  std::map<int, TraceEvent> states;
  for (size_t i = 0; i < events.size(); ++i) {
    if (i + kTraceEventsMax >= events.size()) {
      trace.events.push_back(events[i]);
    } else if (events[i].kind == TraceKind::kRole || events[i].kind == TraceKind::kCrash) {
      states[events[i].node] = events[i];
    }
  }
  for (auto& [node, event] : states) trace.before.push_back(std::move(event));
  for (const Observation& line : lines)
    if (line.op.f == f::message && !trace.events.empty() &&
        line.op.time >= trace.events.front().time && line.op.time <= end)
      ++trace.messages;
  return trace;
}

}  // namespace assay::report
