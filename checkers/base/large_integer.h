// Integers beyond 64 bits with a sign. Assay only compares them and passes them on, so a Value
// holds one as a string that no valid text equals, and JSON gets the bare digits back.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/base/value.h"

namespace assay {

inline constexpr std::string_view kLargeIntegerMark = "\xff\xfeinteger ";

// `digits` are decimal, perhaps after a minus sign.
inline Value large_integer(std::string_view digits) {
  return std::string(kLargeIntegerMark).append(digits);
}

// Nothing for ordinary text.
inline std::optional<std::string_view> large_integer_digits(std::string_view text) {
  if (!text.starts_with(kLargeIntegerMark)) return std::nullopt;
  text.remove_prefix(kLargeIntegerMark.size());
  const size_t sign = text.starts_with('-') ? 1 : 0;
  if (text.size() == sign || text.find_first_not_of("0123456789", sign) != std::string_view::npos)
    return std::nullopt;
  return text;
}

inline bool is_large_integer(const Value& value) {
  return value.is_string() && large_integer_digits(value.as_text());
}

}  // namespace assay
