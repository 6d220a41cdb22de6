#include "checkers/foreign/type_mismatch.h"

#include <unordered_set>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "checkers/history/txn_steps.h"
#include "checkers/witness/findings.h"

namespace assay {
namespace {

using ValueSet = std::unordered_set<Value, ValueHasher>;

void add_scalars(const Value& value, ValueSet& scalars) {
  if (value.is_scalar()) scalars.insert(value);
  if (value.is_object())
    for (const auto& member : value.as_object()) add_scalars(member.second, scalars);
  if (!value.is_array()) return;
  for (const Value& element : value.as_array()) add_scalars(element, scalars);
}

enum class Direction : uint8_t { kWritten, kRead };

void add_values_of(const Operation& op, Direction direction, ValueSet& scalars) {
  const bool is_read = direction == Direction::kRead;
  const Value argument = op.argument(), value = is_read ? op.result() : argument;
  if (is_list_of_steps(value)) {
    for (const Value& step : value.as_array())
      if ((step_kind(step) == StepKind::kRead) == is_read) add_scalars(step.as_array()[2], scalars);
  } else if (op.f() == f::cas && argument.is_array() && argument.as_array().size() == 2) {
    add_scalars(argument.as_array()[is_read ? 0 : 1], scalars);
  } else {
    add_scalars(value, scalars);
  }
}

// 6 for "6", and "6" for 6; null if it has no such twin.
Value with_other_type(const Value& value) {
  if (!value.is_string()) return value.is_null() ? value : Value(value.to_json());
  const Result<Value> parsed = parse_value(value.as_text());
  return parsed && parsed->is_scalar() && !parsed->is_string() ? *parsed : Value();
}

void annotate_witnesses(const History& history, const ValueSet& written, Verdict& verdict) {
  for (Verdict& child : verdict.children) annotate_witnesses(history, written, child);
  if (!verdict.witness || verdict.witness->lines.empty()) return;
  ValueSet read;
  for (const size_t id : verdict.witness->operations)
    if (history[id].type() == OpType::kOk) add_values_of(history[id], Direction::kRead, read);
  std::string first;  // the least, so that the text does not depend on hashes
  for (const Value& value : read) {
    const Value twin = with_other_type(value);
    if (twin.is_null() || written.contains(value) || !written.contains(twin)) continue;
    const std::string text =
        fmt::format("; {:.60} was written, which differs from {:.60} only in type", twin.to_json(),
                    value.to_json());
    if (first.empty() || text < first) first = text;
  }
  verdict.witness->lines[0] += first;
}

}  // namespace

void name_type_mismatches(const History& history, Verdict& verdict) {
  // A hint is not worth the memory that the values of a long history would take.
  constexpr size_t kOperationsMax = 200'000;
  if (history.size() > kOperationsMax) return;
  // The checker of transactions tells whether a value was read that nobody wrote.
  const Verdict* isolation = verdict.find("isolation");
  if (isolation != nullptr && isolation->find("garbage-read") == nullptr) return;
  ValueSet written;
  for (size_t id = 0; id < history.size(); ++id)
    add_values_of(history[id], Direction::kWritten, written);
  annotate_witnesses(history, written, verdict);
}

}  // namespace assay
