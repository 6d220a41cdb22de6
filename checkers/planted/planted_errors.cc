#include "checkers/planted/planted_errors.h"

#include <set>

#include "checkers/claims/topology.h"
#include "checkers/history/api_call.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/vocabulary.h"
#include "checkers/history/watch_value.h"
#include "checkers/planted/planter.h"

namespace assay {
namespace planted {
namespace {

// Of the writes whose revision an acknowledgement tells.
using KnownRevisions = std::set<int64_t>;

void plant_in_watch(Planter& planter, const Operation& watch, const KnownRevisions& known) {
  const std::optional<WatchSeen> seen = watch_seen(watch.result());
  if (!seen || seen->events.size() < 3) return;
  const size_t index = seen->events.size() / 2;
  const WatchedEvent& event = seen->events[index];
  if (event.deleted || !known.contains(event.revision) ||
      event.revision == seen->events.front().revision ||
      event.revision == seen->events.back().revision)
    return;
  planter.offer(PlantedKind::kDroppedEvent, [&watch, index, rest = *seen] {
    WatchSeen shorter = rest;
    shorter.events.erase(shorter.events.begin() + static_cast<ptrdiff_t>(index));
    for (WatchMark& mark : shorter.progress) mark.events -= mark.events > index;
    return with_result(watch, to_value(shorter));
  });
}

void plant_in_api_read(Planter& planter, const Operation& read) {
  const ApiAnswer answer = api_answer_in(read.result()).value_or(ApiAnswer{});
  if (answer.entries.empty() || answer.entries[0].value.empty()) return;
  planter.offer(PlantedKind::kUnwrittenValue, [&] {
    ApiAnswer wrong = answer;
    wrong.entries[0].value = Symbol(std::to_string(kUnwritten));
    return with_result(read, to_value(wrong));
  });
  planter.offer(PlantedKind::kDuplicate, [&] {
    ApiAnswer wrong = answer;
    wrong.entries.push_back(answer.entries.back());
    return with_result(read, to_value(wrong));
  });
}

void plant_in_messages(Planter& planter) {
  using enum PlantedKind;
  const History& history = planter.history;
  std::map<std::pair<Symbol, Scalar>, Operation> stored;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.type() != OpType::kOk || !is_message_call(op.f())) continue;
    if (stores_message(op.f())) stored.emplace(std::pair(op.key(), op.argument_scalar()), op);
    const Value result = op.result();
    const bool is_poll = op.f() == f::log_poll && !result.as_array().empty();
    if (!is_poll && (op.f() != f::dequeue || result.is_null())) continue;
    const auto record = [&](size_t index) { return result.as_array()[index].as_array()[1]; };
    const auto with_first = [&](const Value& other) {
      return with_result(
          op, is_poll ? spliced(result, 0, {spliced(result.as_array()[0], 1, {other})}) : other);
    };
    planter.offer(kUnwrittenValue, [&] { return with_first(kUnwritten); });
    const auto source = stored.find({op.key(), history.scalar_of(is_poll ? record(0) : result)});
    if (source == stored.end()) continue;
    planter.offer(kAbortedRead, [&] { return as_failed(source->second); });
    if (!is_poll || !source->second.result().is_int()) continue;
    if (sees_acknowledged_writes(planter.level) && ended_before(source->second, op))
      planter.offer(kStaleRead, [&] { return with_result(op, Value::array({})); });
    if (result.as_array().size() < 2) continue;
    planter.offer(kMissingRow, [&] { return with_result(op, spliced(result, 0, {})); });
    planter.offer(kDuplicate, [&] { return with_first(record(1)); });
  }
}

// A replica that has diverged gives a different hash each time that it is asked.
void plant_in_hashes(Planter& planter) {
  const Topology topology(planter.history.header());
  std::map<int, std::map<std::string_view, Lines>> groups;
  for (const auto& [line, position] : planter.history.observations()) {
    const Value& hashes = line.value["hashes"];
    if (line.f != f::chain || !hashes.is_array() || hashes.as_array().empty()) continue;
    const Symbol node(line.value.text_or("node", ""));
    Op& wrong = groups[topology.group_of(node)][node.text()][position] = line;
    wrong.value = Value::object(
        {{Symbol("node"), node},
         {Symbol("from"), line.value["from"]},
         {Symbol("hashes"), Value::array(Value::Array(hashes.as_array().size(), "different"))}});
  }
  for (const auto& [group, replicas] : groups)
    for (const auto& replica : replicas)
      if (replicas.size() > 1)
        planter.offer(PlantedKind::kDifferentHash, [&] { return replica.second; });
}

void plant_in_calls(Planter& planter) {
  const History& history = planter.history;
  KnownRevisions known;
  for (size_t id = 0; id < history.size(); ++id)
    if (const Operation op = history[id];
        op.type() == OpType::kOk && (op.f() == f::write || op.f() == f::api_write))
      known.insert((op.f() == f::write ? op.revision() : op.at()).number());
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.type() == OpType::kOk && op.f() == f::watch && planter.is_strong)
      plant_in_watch(planter, op, known);
    if (op.type() == OpType::kOk && op.f() == f::api_read) plant_in_api_read(planter, op);
  }
}

}  // namespace
}  // namespace planted

std::vector<PlantedError> plant_errors(const History& history, Rng rng) {
  planted::Planter planter(history, rng);
  const Value& header = history.header().raw;
  // Only a workload's own program knows what its calls may return.
  if (!needs_workload_program(header)) {
    planted::plant_in_keys(planter);
    planted::plant_in_calls(planter);
    planted::plant_in_messages(planter);
    if (header[kOwnWorkload].is_object()) planted::plant_in_stock_calls(planter);
  }
  if (planter.is_strong) planted::plant_in_hashes(planter);
  return planter.take_errors();
}

std::vector<PlantedError> plant_errors_in_register(const History& history,
                                                   const std::vector<uint32_t>& ids, Rng rng) {
  planted::Planter planter(history, rng);
  planted::plant_in_register(planter, ids);
  return planter.take_errors();
}

Result<History> with_error(const History& history, const PlantedError& error) {
  HistoryBuilder builder;
  builder.set_header(history.header());
  Result<void> added;
  Position position = 0;
  history.for_each_line([&](const Op& line) {
    const auto planted = error.lines.find(position++);
    if (added) added = builder.add(planted == error.lines.end() ? line : planted->second);
  });
  if (!added) return added.error();
  return builder.build();
}

}  // namespace assay
