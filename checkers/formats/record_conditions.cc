#include "checkers/formats/record_conditions.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay {

std::optional<OpType> outcome_named(const Value& word) {
  static const std::pair<Value, OpType> kWords[] = {
      {"ok", OpType::kOk},         {"success", OpType::kOk},  {true, OpType::kOk},
      {"invoke", OpType::kInvoke}, {"fail", OpType::kFail},   {"info", OpType::kInfo},
      {"unknown", OpType::kInfo},  {"timeout", OpType::kInfo}};
  for (const auto& [known, type] : kWords)
    if (word == known) return type;
  const Value plain = in_plain_words(word);
  return plain == word ? std::nullopt : outcome_named(plain);
}

const TestedField* RecordConditions::holding(FieldRole condition) const {
  for (const TestedField& one : record_.tested())
    if (one.rule->role == condition && one.rule->applies_to(operation_) && one.holds()) return &one;
  return nullptr;
}

bool RecordConditions::gives(FieldRole condition) const {
  return std::ranges::any_of(record_.tested(), [&](const TestedField& one) {
    return one.rule->role == condition && one.rule->applies_to(operation_);
  });
}

// A flag that is merely missing says nothing of the outcome.
const TestedField* RecordConditions::absence() const {
  const TestedField* absent = holding(FieldRole::kAbsent);
  return absent != nullptr && absent->value != nullptr ? absent : nullptr;
}

bool RecordConditions::is_absence_in(std::string_view path) const {
  return std::ranges::any_of(record_.tested(), [&](const TestedField& one) {
    return one.rule->role == FieldRole::kAbsent && one.value != nullptr && one.path == path &&
           one.rule->applies_to(operation_) && one.holds();
  });
}

const TestedField* RecordConditions::deciding(bool can_find_nothing) const {
  using enum FieldRole;
  for (const FieldRole condition : {kFail, kInfo, kOk})
    if (const TestedField* one = holding(condition);
        one != nullptr && !(can_find_nothing && is_absence_in(one->path)))
      return one;
  if (!can_find_nothing || unnamed_word(true) != nullptr) return nullptr;
  const bool has_other_type = !record_[kType].is_null() && !is_absence_in(record_.path_of(kType));
  const bool has_other_error = is_set(record_[kError]) && !is_absence_in(record_.path_of(kError));
  return has_other_type || has_other_error ? nullptr : absence();
}

const TestedField* RecordConditions::unnamed_word(bool can_find_nothing) const {
  for (const TestedField& one : record_.tested()) {
    if (one.value == nullptr || one.rule->words.empty() || one.rule->role == FieldRole::kInvoke ||
        one.value->is_bool() || !is_set(*one.value) || outcome_named(*one.value) == OpType::kOk)
      continue;
    // A read may tell absence by a special result, and an event its kind by the outcome's field.
    const auto is_of_events = [&](const TestedField& other) {
      return other.rule->role == FieldRole::kInvoke && other.path == one.path &&
             in_plain_words(*one.value) == Value("return");
    };
    const bool is_data = one.path == record_.path_of(FieldRole::kValue) ||
                         one.path == record_.path_of(FieldRole::kOutput);
    if (!is_data && !(can_find_nothing && is_absence_in(one.path)) &&
        std::ranges::none_of(record_.tested(), is_of_events))
      return &one;
  }
  return nullptr;
}

void OmittedFlags::note(const RecordFields& record, Symbol operation, OpType outcome) {
  for (const auto& [rule, value, path] : record.tested()) {
    if ((rule->role != FieldRole::kFail && rule->role != FieldRole::kInfo) ||
        std::ranges::count(rule->words, "false") == 0 || !rule->applies_to(operation))
      continue;
    Seen& seen = seen_[{rule, operation.text()}];
    seen.is_true |= value != nullptr && *value == Value(true);
    seen.is_false |= value != nullptr && *value == Value(false);
    seen.is_missing |=
        value == nullptr && outcome == OpType::kOk &&
        RecordConditions(record, Value(operation)).holding(FieldRole::kOk) == nullptr;
  }
}

std::optional<std::string> OmittedFlags::doubt() const {
  for (const auto& [where, seen] : seen_)
    if (const auto& [rule, operation] = where; seen.is_true && seen.is_missing && !seen.is_false)
      return fmt::format(
          "expected false for --map {0:.80?} in some {1}, found only true or nothing; say what "
          "nothing means, with --map \"{2}@{1}={3}:null\" or --map \"ok@{1}={3}:true|null\"",
          rule->text, operation, to_string(rule->role), rule->paths.front());
  return std::nullopt;
}

}  // namespace assay
