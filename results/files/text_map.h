// JSON objects whose members are all strings.
#pragma once

#include <map>
#include <string>

#include "checkers/base/value.h"

namespace assay {

inline Value text_map_to_value(const std::map<std::string, std::string>& map) {
  Value::Object members;
  for (const auto& [name, text] : map) members.emplace_back(Symbol(name), Value(text));
  return Value::object(std::move(members));
}

// Empty for anything but an object.
inline std::map<std::string, std::string> text_map_from_value(const Value& object) {
  std::map<std::string, std::string> map;
  if (object.is_object())
    for (const auto& [name, text] : object.as_object())
      if (text.is_string()) map.emplace(name.text(), text.as_text());
  return map;
}

}  // namespace assay
