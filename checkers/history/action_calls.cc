#include "checkers/history/action_calls.h"

#include <algorithm>

namespace assay {
namespace {

// In the order of the enumerators.
constexpr std::string_view kActionOutcomes[] = {"done", "failed", "timed-out", "refuted",
                                                "unverified"};

}  // namespace

Value action_call_to_value(const ActionCall& call) {
  return Value::object({{Symbol("kind"), call.kind},
                        {Symbol("node"), call.node},
                        {Symbol("outcome"), kActionOutcomes[static_cast<size_t>(call.outcome)]},
                        {Symbol("evidence"), call.evidence},
                        {Symbol("begin"), call.begin.count},
                        {Symbol("audit"), call.in_audit}});
}

std::vector<ActionCall> action_calls(const History& history) {
  std::vector<ActionCall> calls;
  for (const auto& [line, position] : history.observations()) {
    if (line.f.text() != kActionLine) continue;
    const auto* name = std::ranges::find(kActionOutcomes, line.value.text_or("outcome", ""));
    calls.push_back(
        {std::string(line.value.text_or("kind", "")), Symbol(line.value.text_or("node", "")),
         name == std::end(kActionOutcomes) ? ActionOutcome::kUnverified
                                           : static_cast<ActionOutcome>(name - kActionOutcomes),
         std::string(line.value.text_or("evidence", "")),
         Nanos{std::max<int64_t>(0, line.value.int_or("begin", 0))}, line.time,
         line.value.bool_or("audit", false)});
  }
  return calls;
}

}  // namespace assay
