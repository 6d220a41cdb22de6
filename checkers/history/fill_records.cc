#include "checkers/history/fill_records.h"

#include <algorithm>
#include <span>

namespace assay {
namespace {

// In the order of the enumerators.
constexpr std::string_view kCopyKinds[] = {"keys", "view", "restore"};
constexpr std::string_view kCopyFlaws[] = {
    "none",  "unwritten", "stale",     "lost",       "outdated", "torn",   "failed",
    "stuck", "unserved",  "undecided", "undeclared", "empty",    "refused"};

template <typename Enum>
Enum copy_word(std::span<const std::string_view> names, std::string_view name, Enum fallback) {
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? fallback : static_cast<Enum>(found - names.begin());
}

std::vector<KeyMismatch> mismatches_in(const Value& rows) {
  std::vector<KeyMismatch> all;
  if (!rows.is_array()) return all;
  for (const Value& row : rows.as_array()) {
    all.push_back({.key = std::string(row.text_or("key", "")),
                   .found = std::string(row.text_or("found", "")),
                   .text = std::string(row.text_or("text", ""))});
    if (row["expected"].is_array())
      for (const Value& one : row["expected"].as_array())
        if (one.is_string()) all.back().expected.emplace_back(one.as_text());
  }
  return all;
}

std::vector<CopyStep> steps_in(const Value& list) {
  std::vector<CopyStep> steps;
  if (list.is_array())
    for (const Value& step : list.as_array())
      steps.push_back({Nanos{step.int_or("time", 0)}, std::string(step.text_or("text", ""))});
  return steps;
}

}  // namespace

std::string_view to_string(CopyKind kind) { return kCopyKinds[static_cast<size_t>(kind)]; }
std::string_view to_string(CopyFlaw flaw) { return kCopyFlaws[static_cast<size_t>(flaw)]; }

Value to_value(const FillSize& size) {
  return Value::object({{Symbol("keys"), size.keys},
                        {Symbol("bytes"), size.bytes},
                        {Symbol("loaded"), size.loaded},
                        {Symbol("stalled"), size.stalled},
                        {Symbol("load_error"), size.load_error},
                        {Symbol("backups"), size.backups}});
}

Value to_value(const FillError& error) {
  return Value::object({{Symbol("f"), error.f},
                        {Symbol("node"), error.node},
                        {Symbol("key"), error.key},
                        {Symbol("class"), error.error_class},
                        {Symbol("text"), error.text}});
}

Value to_value(const CopyCheck& check) {
  Value::Array mismatches;
  for (const KeyMismatch& one : check.mismatches)
    mismatches.push_back(Value::object(
        {{Symbol("key"), one.key},
         {Symbol("found"), one.found},
         {Symbol("expected"), Value::array(Value::Array(one.expected.begin(), one.expected.end()))},
         {Symbol("text"), one.text}}));
  Value::Object members{{Symbol("kind"), to_string(check.kind)},
                        {Symbol("name"), check.name},
                        {Symbol("flaw"), to_string(check.flaw)},
                        {Symbol("text"), check.text},
                        {Symbol("since"), check.since.count},
                        {Symbol("mismatches"), Value::array(std::move(mismatches))}};
  if (check.in_list) members.emplace_back(Symbol("in_list"), true);
  if (check.is_returned) members.emplace_back(Symbol("returned"), true);
  Value::Array steps;
  for (const auto& [time, text] : check.steps)
    steps.push_back(Value::object({{Symbol("time"), time.count}, {Symbol("text"), text}}));
  if (!steps.empty()) members.emplace_back(Symbol("steps"), Value::array(std::move(steps)));
  return Value::object(std::move(members));
}

std::optional<FillSize> fill_size(const History& history) {
  std::optional<FillSize> size;
  for (const auto& [line, position] : history.observations())
    if (const Value& value = line.value; line.f.text() == kFillLine)
      size = FillSize{value.int_or("keys", 0),
                      value.int_or("bytes", 0),
                      value.int_or("loaded", 0),
                      std::string(value.text_or("stalled", "")),
                      std::string(value.text_or("load_error", "")),
                      value.int_or("backups", 0)};
  return size;
}

std::vector<FillError> fill_errors(const History& history) {
  std::vector<FillError> errors;
  for (const auto& [line, position] : history.observations())
    if (const Value& value = line.value; line.f.text() == kFillErrorLine)
      errors.push_back({Symbol(value.text_or("f", "")), Symbol(value.text_or("node", "")),
                        Symbol(value.text_or("key", "")), Symbol(value.text_or("class", "")),
                        std::string(value.text_or("text", "")), line.time});
  return errors;
}

std::vector<CopyCheck> copy_checks(const History& history) {
  std::vector<CopyCheck> checks;
  for (const auto& [line, position] : history.observations())
    if (const Value& value = line.value; line.f.text() == kCopyLine)
      checks.push_back({copy_word(kCopyKinds, value.text_or("kind", ""), CopyKind::kKeys),
                        std::string(value.text_or("name", "")),
                        copy_word(kCopyFlaws, value.text_or("flaw", ""), CopyFlaw::kUndecided),
                        std::string(value.text_or("text", "")),
                        std::min(line.time, Nanos{std::max<int64_t>(0, value.int_or("since", 0))}),
                        line.time, mismatches_in(value["mismatches"]),
                        value.bool_or("in_list", false), value.bool_or("returned", false),
                        steps_in(value["steps"])});
  return checks;
}

}  // namespace assay
