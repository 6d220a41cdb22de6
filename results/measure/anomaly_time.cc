#include "results/measure/anomaly_time.h"

#include <algorithm>
#include <set>

#include "checkers/history/vocabulary.h"
#include "checkers/witness/serving_node.h"

namespace assay {
namespace {

Nanos first_witness_time(const History& history, const Verdict& verdict) {
  Nanos first = kNever;
  const Witness witness = verdict.witness.value_or(Witness{});
  if (!witness.operations.empty() && witness.operations.back() < history.size()) {
    const Operation last = history[witness.operations.back()];
    first = last.type() == OpType::kOk ? last.return_time() : last.invoke_time();
  }
  for (const Verdict& child : verdict.children)
    first = std::min(first, first_witness_time(history, child));
  return first;
}

void add_witness_ending_at(Nanos time, const History& history, const Verdict& verdict,
                           std::vector<Operation>& operations) {
  if (first_witness_time(history, verdict) != time) return;
  const Witness witness = verdict.witness.value_or(Witness{});
  for (const size_t id : witness.operations)
    if (id < history.size() && history[id].type() == OpType::kOk) operations.push_back(history[id]);
  for (const Verdict& child : verdict.children)
    add_witness_ending_at(time, history, child, operations);
}

}  // namespace

Nanos anomaly_time(const History& history, const Verdict& verdict) {
  Nanos first = first_witness_time(history, verdict);
  for (const NodeExit& exit : node_exits(history))
    if (!exit.expected) first = std::min(first, exit.time);
  for (const Observation& line : history.observations())
    if (line.op.f == f::invariant) first = std::min(first, line.op.time);
  // Such as a line of a log, which no operation shows.
  if (verdict.word() == Word::kInvalid && first == kNever)
    for (const Anomaly& anomaly : verdict.worst()->anomalies) first = std::min(first, anomaly.end);
  return first;
}

// A write may be lost long before a read shows it, so every operation of the witness counts. Load
// alone finds most races in busy code, and a longer stall lets more happen.
std::vector<RecordedStall> suspect_stalls(const History& history, const Verdict& verdict) {
  constexpr Nanos kSoon = milliseconds(100);
  const Nanos time = std::min(anomaly_time(history, verdict), history.end_time());
  std::vector<RecordedStall> stalls = thread_stalls(history);
  std::erase_if(stalls, [time](const RecordedStall& stall) { return stall.time > time; });
  std::vector<Operation> witness;
  if (!stalls.empty()) add_witness_ending_at(time, history, verdict, witness);
  std::ranges::stable_sort(stalls, {}, [&](const RecordedStall& stall) {
    const auto since = [&](Nanos event) {
      return std::max(Nanos{}, event - stall.time - stall.span) + kSoon;
    };
    Nanos distance = since(time);
    for (const Operation& op : witness)
      if (op.return_time() >= stall.time)
        distance =
            std::min(distance, since(op.invoke_time()) /
                                   (serving_node(history.header(), op) == stall.node ? 2 : 1));
    return distance / (to_ms(std::min(stall.span, kSoon) + kSoon) * (stall.is_rare ? 4 : 1));
  });
  std::set<std::string> named;
  std::erase_if(stalls,
                [&](const RecordedStall& stall) { return !named.insert(stall.function).second; });
  return stalls;
}

}  // namespace assay
