#include "checkers/history/action_calls.h"

#include "checkers/history/line_fields.h"

namespace assay {
namespace {

// In the order of the enumerators.
constexpr std::string_view kActionOutcomes[] = {"done", "failed", "timed-out", "refuted",
                                                "unverified"};

}  // namespace

void fields(JsonFields& f, ActionCall& x) {
  using enum FieldPresence;
  f(kAlways, "kind", x.kind);
  f(kAlways, "node", x.node);
  f(kAlways, "outcome", x.outcome, "",
    named_form<ActionOutcome>(kActionOutcomes, ActionOutcome::kUnverified));
  f(kAlways, "evidence", x.evidence);
  f(kAlways, "begin", x.begin, "", RangeForm{0, INT64_MAX});
  f(kAlways, "audit", x.in_audit);
}

Value action_call_to_value(const ActionCall& call) { return PlainForm().write(call); }

std::vector<ActionCall> action_calls(const History& history) {
  std::vector<ActionCall> calls;
  for (const auto& [line, position] : history.observations())
    if (line.f.text() == kActionLine)
      calls.emplace_back(read_json_as<ActionCall>(line.value)).end = line.time;
  return calls;
}

}  // namespace assay
