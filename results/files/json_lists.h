// JSON arrays from ranges, and back.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/base/value.h"

namespace assay {

template <typename Range, typename Convert = std::identity>
Value list_to_value(const Range& items, const Convert& convert = {}) {
  Value::Array array;
  for (const auto& item : items) array.emplace_back(convert(item));
  return Value::array(std::move(array));
}

// Both are empty for anything but an array.
inline const Value::Array& items_in(const Value& list) {
  static const Value::Array none;
  return list.is_array() ? list.as_array() : none;
}

inline std::vector<std::string> texts_in(const Value& list) {
  std::vector<std::string> texts;
  for (const Value& item : items_in(list))
    if (item.is_string()) texts.emplace_back(item.as_text());
  return texts;
}

}  // namespace assay
