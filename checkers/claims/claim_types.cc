#include "checkers/claims/claim_types.h"

#include <array>

#include "checkers/base/formatting.h"
#include "checkers/history/api_call.h"

namespace assay {

std::span<const std::string_view> choice_names(ReadLevel) {
  static constexpr std::string_view kNames[] = {"linearizable", "sequential", "stale",
                                                "read-after-write"};
  return kNames;
}

std::span<const std::string_view> choice_names(Durability) {
  static constexpr std::string_view kNames[] = {"none", "process", "sync"};
  return kNames;
}

std::span<const std::string_view> choice_names(ClockSkew) {
  static constexpr std::string_view kNames[] = {"libfaketime", "hook", "none", "auto"};
  return kNames;
}

std::span<const std::string_view> choice_names(LockLevel) {
  static constexpr std::string_view kNames[] = {"fenced", "exclusive"};
  return kNames;
}

std::span<const std::string_view> choice_names(Delivery) {
  static const std::array names{to_string(Delivery::kAtLeastOnce),
                                to_string(Delivery::kAtMostOnce)};
  return names;
}

namespace claim_type {

std::optional<bool> Flag::parse(const Value& json) {
  if (!json.is_bool()) return std::nullopt;
  return json.as_bool();
}

Syntax Flag::syntax() { return {"true or false", R"("type": "boolean")"}; }

Syntax choice_syntax(std::span<const std::string_view> names) {
  const std::string most = fmt::format("{:?}", fmt::join(names.first(names.size() - 1), ", "));
  return {fmt::format("{} or {:?}", most, names.back()),
          fmt::format(R"("enum": [{}, {:?}])", most, names.back())};
}

std::optional<std::string> Text::parse(const Value& json) {
  if (!json.is_string()) return std::nullopt;
  return std::string(json.as_text());
}

Syntax Text::syntax() { return {"a string", R"("type": "string")"}; }

Syntax ModelName::syntax() { return {"", R"("$ref": "#/$defs/isolation")"}; }

std::optional<Nanos> Duration::parse(const Value& json) {
  if (json.is_int()) return Nanos{json.as_int()};
  if (json.is_string())
    if (const auto time = parse_duration(json.as_text())) return *time;
  return std::nullopt;
}

Syntax Duration::syntax() {
  return {.expected = "a duration", .schema = R"("$ref": "#/$defs/duration")", .is_duration = true};
}

std::optional<int64_t> Bytes::parse(const Value& json) {
  const Value number = json.normalized();
  if (!number.is_int()) return std::nullopt;
  return number.as_int();
}

Syntax Bytes::syntax() { return {"a number of bytes", R"("type": "integer", "minimum": 16)"}; }

std::optional<ApiFeatures> Features::parse(const Value& json) {
  if (!json.is_array()) return std::nullopt;
  for (const Value& name : json.as_array())
    if (!name.is_string() || !parse_api_feature(name.as_text())) return std::nullopt;
  return api_features_in(json);
}

Value Features::write(const ApiFeatures& features) { return to_value(features); }

Syntax Features::syntax() {
  return {"an array of API features", fmt::format(R"("type": "array", "items": {{"enum": {}}})",
                                                  write(all_api_features()).to_json())};
}

std::optional<Operations::Type> Operations::parse(const Value& json) {
  if (!json.is_array()) return std::nullopt;
  Type operations;
  for (const Value& name : json.as_array())
    if (name.is_string()) operations.push_back(name.as_symbol());
  return operations;
}

Value Operations::write(const Type& operations) {
  return Value::array(Value::Array(operations.begin(), operations.end()));
}

Syntax Operations::syntax() {
  return {"an array", R"("type": "array", "items": {"type": "string"})"};
}

std::optional<FileNames::Type> FileNames::parse(const Value& json) {
  if (!json.is_array()) return std::nullopt;
  Type names;
  for (const Value& name : json.as_array())
    if (name.is_string()) names.emplace_back(name.as_text());
  return names;
}

Syntax FileNames::syntax() { return Operations::syntax(); }

std::optional<TextsByFault::Type> TextsByFault::parse(const Value& json) {
  if (!json.is_object()) return std::nullopt;
  Type all;
  for (const auto& [fault, texts] : json.as_object())
    all[std::string(fault.text())] = FileNames::parse(texts).value_or(FileNames::Type());
  return all;
}

Value TextsByFault::write(const Type& texts) {
  Value::Object members;
  for (const auto& [fault, list] : texts)
    members.emplace_back(Symbol(fault), Value::array({list.begin(), list.end()}));
  return Value::object(std::move(members));
}

Syntax TextsByFault::syntax() {
  return {"an object of arrays",
          R"("type": "object", "additionalProperties": {)" + Operations::syntax().schema + "}"};
}

std::optional<Damages::Type> Damages::parse(const Value& json) {
  if (!json.is_array()) return std::nullopt;
  Type all;
  for (const Value& one : json.as_array()) {
    if (!one["kinds"].is_array()) return std::nullopt;
    all.push_back({std::string(one.text_or("files", "")), {}, one.bool_or("log", true)});
    for (const Value& name : one["kinds"].as_array())
      if (const auto kind = parse_damage(Text::parse(name).value_or("")))
        all.back().kinds.push_back(*kind);
  }
  return all;
}

Syntax Damages::syntax() {
  return {"an array", fmt::format(R"("type": "array", "items": {{
    "type": "object",
    "required": ["files", "kinds"],
    "properties": {{
      "files": {{"description": "a glob pattern, relative to {{folder}}/data", "type": "string"}},
      "kinds": {{"description": "what may happen to them", "type": "array", "items": {{{}}}}},
      "log": {{"description": "false: the files are written once, as snapshots are, so their last write may be damaged too", "type": "boolean"}}
    }},
    "additionalProperties": false}})",
                                  choice_syntax(kDamageNames).schema)};
}

}  // namespace claim_type
}  // namespace assay
