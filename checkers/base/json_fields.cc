#include "checkers/base/json_fields.h"

#include "checkers/base/json_text.h"

namespace assay {
namespace {

bool is_left_out(FieldPresence presence, const Value& value) {
  if (presence > FieldPresence::kSparse) return false;
  if (value.is_null() || value == Value(Symbol()) || (value.is_array() && value.as_array().empty()))
    return true;
  return presence == FieldPresence::kIfSet && (value == Value(false) || value == Value(0) ||
                                               (value.is_object() && value.as_object().empty()));
}

}  // namespace

Value parsed_schema(std::string_view text) {
  const Result<Value> schema = parse_json(text, "schema");
  ASSAY_CHECK(schema.ok(), "a schema is no JSON: %s", std::string(text).c_str());
  return *schema;
}

Value with_first_field(const Value& schema, const char* name, Value value) {
  Value::Object members{{Symbol(name), std::move(value)}};
  for (const auto& member : schema.as_object())
    if (member.first.text() != name) members.push_back(member);
  return Value::object(std::move(members));
}

bool RangeForm::read(const Value& stored, int64_t& number) const {
  if (stored.is_int()) number = std::clamp(stored.as_int(), min, max);
  return stored.is_int();
}

bool RangeForm::read(const Value& stored, Nanos& time) const {
  if (stored.is_int()) time = unit * std::clamp(stored.as_int(), min, max);
  return stored.is_int();
}

void JsonFields::put(FieldPresence presence, const char* name, Value value, const char* title) {
  if (mode_ == Mode::kWrite && is_left_out(presence, value)) return;
  if (mode_ == Mode::kDescribe && *title != 0) value = with_first_field(value, "title", title);
  if (mode_ == Mode::kDescribe && presence >= FieldPresence::kRequired)
    required_.emplace_back(name);
  members_.emplace_back(Symbol(name), std::move(value));
}

Value JsonFields::take() {
  Value members = Value::object(std::move(members_));
  if (mode_ == Mode::kWrite) return members;
  Value::Object schema{{Symbol("type"), "object"}};
  if (!required_.empty())
    schema.emplace_back(Symbol("required"), Value::array(std::move(required_)));
  schema.emplace_back(Symbol("properties"), std::move(members));
  if (is_closed_) schema.emplace_back(Symbol("additionalProperties"), false);
  return Value::object(std::move(schema));
}

}  // namespace assay
