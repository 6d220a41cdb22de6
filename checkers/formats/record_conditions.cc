#include "checkers/formats/record_conditions.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/formats/field_audit.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/history/failed_cas.h"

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

bool tells_of_lost_answer(std::string_view word) {
  constexpr std::string_view kWords[] = {
      "timeout",          "timed out",    "timedout", "deadline", "cancel",
      "connection reset", "connreset",    "broken",   "closed",   "lost",
      "gone away",        "disconnected", "hang up",  "eof",      "end of stream",
      "network",          "unavail",      "502",      "504"};
  return mentions(Symbol(word), kWords);
}

bool tells_of_mismatch(std::string_view word) {
  constexpr std::string_view kPhrases[] = {"conditionfailed", "conditionalcheckfailed",
                                           "conditionnotmet", "comparefailed", "casmismatch"};
  std::string letters = plain_word(word);
  std::erase_if(letters,
                [](unsigned char c) { return std::isspace(c) != 0 || c == '_' || c == '-'; });
  return is_mismatch_error(plain_word(word)) || mentions(Symbol(letters), kPhrases);
}

// A pattern yields to a narrower word for its field, which could otherwise never hold. Where two
// only overlap, an unknown outcome is safer than a failure.
bool RecordConditions::holds(const TestedField& one) const {
  if (!record_.is_subject_to(*one.rule, operation_)) return false;
  if (one.value == nullptr || one.rule->role == FieldRole::kInvoke) return one.holds();
  const char* word = one.rule->word_for(*one.value);
  if (word == nullptr || !is_pattern(word)) return word != nullptr;
  return std::ranges::none_of(record_.tested(), [&](const TestedField& other) {
    if (other.value != one.value || other.rule->role == FieldRole::kInvoke ||
        !record_.is_subject_to(*other.rule, operation_))
      return false;
    const char* others = other.rule->word_for(*one.value);
    return others != nullptr && !pattern_covers(others, word) &&
           (pattern_covers(word, others) ||
            (one.rule->role == FieldRole::kFail && other.rule->role == FieldRole::kInfo));
  });
}

bool RecordConditions::is_data(std::string_view path) const {
  return path == record_.path_of(FieldRole::kValue) || path == record_.path_of(FieldRole::kOutput);
}

const TestedField* RecordConditions::holding(FieldRole condition) const {
  for (const TestedField& one : record_.tested())
    if (one.rule->role == condition && holds(one)) return &one;
  return nullptr;
}

bool RecordConditions::gives(FieldRole condition) const {
  return std::ranges::any_of(record_.tested(), [&](const TestedField& one) {
    return one.rule->role == condition && record_.is_subject_to(*one.rule, operation_);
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
           holds(one);
  });
}

// An `info` that names a timeout.
const TestedField* RecordConditions::lost_answer() const {
  for (const TestedField& one : record_.tested())
    if (one.rule->role == FieldRole::kInfo && one.value != nullptr && holds(one) &&
        tells_of_lost_answer(one.rule->word_for(*one.value)))
      return &one;
  return nullptr;
}

const TestedField* RecordConditions::deciding(bool can_find_nothing) const {
  using enum FieldRole;
  // A word comes before a false flag or an empty result, which a call that timed out has too.
  for (const FieldRole condition : {kAbsent, kFail, kInfo})
    for (const TestedField& one : record_.tested())
      if (one.rule->role == condition && one.value != nullptr && is_set(*one.value) && holds(one) &&
          (condition == kAbsent ? can_find_nothing && !is_data(one.path)
                                : !(can_find_nothing && is_absence_in(one.path)))) {
        // A timeout has the general status of an error too.
        const bool may_yield = condition == kFail && one.rule->operations.empty();
        const TestedField* lost = may_yield ? lost_answer() : nullptr;
        return lost != nullptr ? lost : &one;
      }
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
    if (!is_data(one.path) && !(can_find_nothing && is_absence_in(one.path)) &&
        std::ranges::none_of(record_.tested(), is_of_events))
      return &one;
  }
  return nullptr;
}

// A flag, and HTTP's codes for a failed precondition, say that it has compared.
void RecordConditions::note_cas_failure(const TestedField& decided, FailureWords& words) const {
  if (decided.value == nullptr || decided.value->is_bool() || is_set(record_[FieldRole::kError]) ||
      decided.path == record_.path_of(FieldRole::kOutput))
    return;
  const std::string word = plain_word(key_named(*decided.value).text());
  if (!tells_of_mismatch(word) && word != "409" && word != "412")
    words.errors.insert(fmt::format("error={}", decided.path));
}

std::optional<JsonError> ReturnWords::note(const RecordFields& record, const Value& operation) {
  for (const auto& [rule, value, path] : record.tested()) {
    if (rule->role != FieldRole::kInvoke || value == nullptr || !is_set(*value)) continue;
    const Value word = in_plain_words(*value);
    const Value& first = first_.try_emplace({rule, key_named(operation)}, word).first->second;
    if (word != first)
      return JsonError{1, fmt::format("an outcome for each word that ends a call in {:.60?}", path),
                       fmt::format("{:.60} and {:.60}{}", first.to_json(), word.to_json(),
                                   outcome_advice(record, path))};
  }
  return std::nullopt;
}

std::string outcome_advice(const RecordFields& record, std::string_view path) {
  return record.advice(
      fmt::format("ok={0}:WORD,fail={0}:WORD,info={0}:WORD,absent={0}:WORD", path));
}

void ConditionAudit::note(const RecordFields& record, Symbol operation, OpType outcome) {
  for (const TestedField& one : record.tested()) {
    if (one.rule->operations.empty()) continue;
    if (record.is_subject_to(*one.rule, operation))
      applied_.insert(one.rule);
    else if (one.holds() && (one.rule->role != FieldRole::kAbsent || is_read_name(operation)))
      fits_other_.try_emplace(one.rule, operation);
  }
  for (const auto& [rule, value, path] : record.tested()) {
    if ((rule->role != FieldRole::kFail && rule->role != FieldRole::kInfo) ||
        std::ranges::count(rule->words, "false") == 0 || !record.is_subject_to(*rule, operation))
      continue;
    Seen& seen = seen_[{rule, operation.text()}];
    seen.is_true |= value != nullptr && *value == Value(true);
    seen.is_false |= value != nullptr && *value == Value(false);
    seen.is_missing |= value == nullptr && outcome == OpType::kOk;
  }
}

void ConditionAudit::note_result(const RecordFields& record, Symbol change) {
  const Value& result = record[FieldRole::kOutput];
  Results& results = results_[change.text()];
  if (result.is_null() || result == Value(Symbol())) {
    results.nothing = result;
  } else if (!results.success && outcome_named(result) == OpType::kOk) {
    results.path = record.path_of(FieldRole::kOutput);
    results.success = result;
  }
}

std::optional<std::string> ConditionAudit::doubt(const RecordMapping& mapping) const {
  const auto is_called_ok = [&](std::string_view operation, std::string_view path,
                                const Value& nothing) {
    return std::ranges::any_of(mapping.rules(), [&](const MappingRule& rule) {
      return rule.role == FieldRole::kOk && rule.applies_to(operation) && rule.matches(path) &&
             rule.holds(nothing);
    });
  };
  for (const auto& [rule, operation] : fits_other_)
    if (!applied_.contains(rule))
      return fmt::format(
          "expected an operation that --map {:.80?} names, found none; its condition fits {:.60?}",
          rule->text, operation.text());
  for (const auto& [where, seen] : seen_)
    if (const auto& [rule, operation] = where; seen.is_true && seen.is_missing && !seen.is_false &&
                                               !is_called_ok(operation, rule->paths.front(), {}))
      return fmt::format(
          "expected false for --map {0:.80?} in some {1}, found only true or nothing; say what "
          "nothing means, with --map \"{2}@{1}={3}:null\" or --map \"ok@{1}={3}:true|null\"",
          rule->text, operation, to_string(rule->role), rule->paths.front());
  for (const auto& [operation, results] : results_)
    if (results.success && results.nothing &&
        !is_called_ok(operation, results.path, *results.nothing))
      return fmt::format(
          "expected a result of each {0}, found {1} or nothing; say what nothing means, with --map "
          "\"fail@{0}={2}:{3}\" (had no effect), \"info@{0}={2}:{3}\" or \"ok@{0}={2}:{4}|{3}\"",
          operation, results.success->to_json(), results.path,
          results.nothing->is_null() ? "null" : "", key_named(*results.success).text());
  return std::nullopt;
}

}  // namespace assay
