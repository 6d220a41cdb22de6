// Go writes every member of a struct, so those that a call does not use hide those that it does.
#pragma once

#include "checkers/base/value.h"

namespace assay {

// Without members that are null and, if `zeros`, those that are 0, false or "".
inline Value without_unused_members(const Value& value, bool zeros) {
  if (!value.is_object()) return value;
  Value::Object used;
  for (const auto& [name, member] : value.as_object())
    if (!member.is_null() &&
        !(zeros && (member == Value(0) || member == Value(false) || member == Value(""))))
      used.emplace_back(name, without_unused_members(member, zeros));
  return Value::object(std::move(used));
}

// For people: leaves such members out as far as it must to fit into `max` bytes, which it may miss.
inline std::string telling_json(const Value& value, size_t max) {
  std::string json = value.to_json();
  for (const bool zeros : {false, true})
    if (json.size() > max && value.is_object())
      json = without_unused_members(value, zeros).to_json();
  return json;
}

}  // namespace assay
