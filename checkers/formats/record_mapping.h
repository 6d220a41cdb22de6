// What the fields of another tool's records mean. The names that Assay knows are a mapping like the
// user's, which comes first and replaces them role by role.
//
// A mapping is a list of entries, separated by commas or line breaks: ROLE=FIELD, TIME=FIELD:UNIT
// or CONDITION@OPERATION=FIELD:WORD. Dots lead into objects and lists, "*" stands for any name, and
// "|" separates alternatives. After "step.", an entry is about the steps of a transaction.
#pragma once

#include <bitset>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/base/time.h"
#include "checkers/base/value.h"

namespace assay {

enum class FieldRole : uint8_t {
  kProcess,
  kName,
  kKey,
  kValue,  // stands for the input and the output
  kInput,
  kOutput,
  kOld,  // what a cas compares
  kCall,
  kReturn,
  kDuration,
  kTime,
  kType,
  kError,
  kId,  // pairs a call with its return
  // Conditions.
  kInvoke,
  kOk,
  kFail,
  kInfo,
  kAbsent,  // a read found no key
  // Of the file.
  kRecords,
  kIgnore,
  kStep,  // an entry of the mapping of steps
  kNone
};
inline constexpr size_t kFieldRoles = static_cast<size_t>(FieldRole::kNone);

std::string_view to_string(FieldRole role);
inline bool is_condition(FieldRole role) {
  return role >= FieldRole::kInvoke && role <= FieldRole::kAbsent;
}

inline bool is_time(FieldRole role) { return role >= FieldRole::kCall && role <= FieldRole::kTime; }

struct MappingRule {
  FieldRole role = FieldRole::kNone;
  std::vector<std::string> paths;       // alternatives, in lower case
  std::vector<std::string> words;       // of a condition; none: the field is set
  std::vector<std::string> operations;  // to which a condition is limited
  std::optional<Nanos> unit;            // of a time
  bool is_given = false;                // by the user
  std::string text;

  std::optional<size_t> alternative_for(std::string_view path) const;  // the first that matches
  bool matches(std::string_view path) const { return alternative_for(path).has_value(); }
  bool applies_to(const Value& operation) const;
  bool leads_into(std::string_view path) const;
  // The word by which a condition holds, if any; "*" if it has none. A missing field is null.
  const char* word_for(const Value& value) const;
  bool holds(const Value& value) const { return word_for(value) != nullptr; }
};

class RecordMapping {
 public:
  // `source` names the text in errors, with a line number if it has several.
  static Result<RecordMapping> parse(std::string_view text, const std::string& source = "--map");
  static const RecordMapping& built_in();

  const std::vector<MappingRule>& rules() const { return rules_; }  // the user's first
  RecordMapping of_steps() const;
  bool is_given() const { return given_.any(); }
  bool gives(FieldRole role) const { return given_[static_cast<size_t>(role)]; }
  const MappingRule* rule_for(std::string_view path) const;  // the first that is no condition
  FieldRole role_of(std::string_view path) const;
  bool leads_into(std::string_view path) const;  // the user names a field inside it

 private:
  std::vector<MappingRule> rules_;
  std::bitset<kFieldRoles> given_;
};

inline constexpr std::string_view kStepAdvice =
    "name its fields as in --map step.f=FIELD,step.key=FIELD,step.value=FIELD";

// In lower case, and without the colon of a keyword.
std::string plain_word(std::string_view text);
Value in_plain_words(const Value& value);
bool is_pattern(std::string_view word);
bool pattern_covers(const char* pattern, const char* word);            // which may be a pattern too
bool mentions(Symbol field, std::span<const std::string_view> words);  // one of them, in its name
// Not null, false, 0 or "", which Go writes for a field that is not in use.
bool is_set(const Value& value);

}  // namespace assay
