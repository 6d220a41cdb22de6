// Sorts the fields of a file's records by the roles that its mapping gives them, and remembers
// which were used. Private to the readers of histories.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <unordered_map>
#include <unordered_set>

#include "checkers/base/json_parser.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/formats/record_mapping.h"
#include "checkers/history/history_io.h"

namespace assay {

// What a record has in the field that a condition of the user's mapping looks at.
struct TestedField {
  const MappingRule* rule = nullptr;
  const Value* value = nullptr;  // not null; nullptr: the record has none
  std::string_view path;

  bool holds() const { return rule->holds(value == nullptr ? Value() : *value); }
};

class RecordFields {
 public:
  RecordFields(RecordMapping mapping, ReadFor reader);

  const RecordMapping& mapping() const { return mapping_; }
  FieldRole role_of(Symbol name) { return field(top_, name).role; }

  // What follows is about this record, which must outlive the questions.
  void sort(const Value::Object& members);
  const Value* find(FieldRole role) const { return found_[static_cast<size_t>(role)].value; }
  void replace(FieldRole role, const Value& value) {  // which must outlive the questions too
    found_[static_cast<size_t>(role)].value = &value;
  }
  // A write that is read as a cas keeps its own name for conditions.
  void also_name(const Value& operation) { other_name_ = operation; }
  bool is_subject_to(const MappingRule& rule, const Value& operation) const {
    return rule.applies_to(operation) || (!other_name_.is_null() && rule.applies_to(other_name_));
  }
  const Value& operator[](FieldRole role) const;       // null if it is missing
  std::string_view path_of(FieldRole role) const;      // empty if it is missing
  std::optional<Nanos> unit_of(FieldRole time) const;  // by the mapping, or the field's name
  bool has_false_output() const { return has_false_output_; }         // in any of its alternatives
  const std::vector<TestedField>& tested() const { return tested_; }  // by rule of the user
  const Value::Object& rest() const { return rest_; }        // without a role, and not null
  bool has_side_fields() const { return has_side_fields_; }  // such as "node", in the rest
  // A field that would be ignored although it has a meaning: the second one with a role, or an
  // unknown one in the input or output.
  const std::optional<JsonError>& surplus() const { return surplus_; }
  void use(std::initializer_list<FieldRole> except);  // its roles were used

  bool has_nested_fields() const {
    return has_nested_fields_ || has_nested_name_;
  }  // some record had
  // "; start from --map ...", with the entry `missing` and all that the records so far suggest.
  std::string advice(std::string_view missing = "") const;
  void describe(ReadingNotes& notes) const;
  std::optional<std::string> misread_alternative() const;  // as a message
  std::vector<MappingRule> unmatched_rules() const;        // whose field no record had

 private:
  // A path at which some record had a value.
  struct Field {
    Symbol name, extra_name;
    std::string path;
    FieldRole role = FieldRole::kNone;
    size_t rule = 0;         // of the role; an earlier one takes precedence
    size_t alternative = 0;  // in that rule
    std::optional<Nanos> unit;
    std::vector<size_t> conditions;          // rules that look at it
    FieldRole container = FieldRole::kNone;  // kInput or kOutput, if it has such a name
    bool is_entered = false;                 // by the user's mapping
    bool is_side_field = false, is_extra = false, is_used = false;
    Value own_name;  // where that is the operation's, as in {"Put":{...}}
    Value sample;    // not null, if any was
    size_t last_record = 0;
    std::unordered_map<Symbol, Field*> inside;
    std::vector<Field*> last_order;  // records mostly have the same fields in the same order
  };
  struct Found {
    const Value* value = nullptr;
    Field* field = nullptr;
  };
  enum class Depth : uint8_t { kTop, kLifted, kCopied };

  Field& field(Field& parent, Symbol name);
  Field& field_at(Field& parent, size_t ordinal, Symbol name);
  void note(Field& one, const Value& value) const;
  void take_all(Field& parent, const Value& value, Depth depth);
  void take(Field& parent, Field& one, const Value& value, Depth depth);
  void take_role(Field& one, const Value& value, Depth depth);
  bool has_only_plain_fields(const Found& container);
  void open_containers();
  std::string suggestion(FieldRole role) const;
  std::string end_suggestion() const;

  const RecordMapping mapping_;
  const ReadFor reader_;
  Field top_;
  std::vector<std::unique_ptr<Field>> fields_;  // in order of appearance
  std::unordered_set<Symbol> extra_names_;
  bool has_nested_name_ = false, has_nested_fields_ = false, keeps_nested_whole_ = false,
       has_used_roles_ = false;

  size_t records_ = 0;
  std::array<Found, kFieldRoles> found_;
  Found input_, output_;
  Value other_name_;
  std::vector<TestedField> tested_;
  Value::Object rest_;
  bool has_side_fields_ = false, has_false_output_ = false;
  std::optional<JsonError> surplus_;
};

}  // namespace assay
