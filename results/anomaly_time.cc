#include "results/anomaly_time.h"

#include <algorithm>

#include "checkers/history/vocabulary.h"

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

}  // namespace assay
