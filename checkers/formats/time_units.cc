#include "checkers/formats/time_units.h"

#include <algorithm>
#include <boost/algorithm/string.hpp>
#include <cmath>
#include <string>

#include "checkers/base/json_parser.h"

namespace assay {

std::optional<Nanos> unit_named_in(std::string_view name) {
  constexpr std::pair<std::string_view, int64_t> kUnits[] = {
      {" ns nsec nano nanos nanoseconds ", 1},
      {" us usec micro micros microseconds ", 1'000},
      {" ms msec milli millis milliseconds ", 1'000'000},
      {" s sec secs seconds ", 1'000'000'000}};
  name = name.substr(0, name.find_last_not_of(") ]") + 1);
  size_t begin = name.size();
  while (begin > 0 && boost::is_alpha()(name[begin - 1])) {
    --begin;
    if (begin > 0 && boost::is_upper()(name[begin]) && boost::is_lower()(name[begin - 1])) break;
  }
  const std::string word = " " + boost::to_lower_copy(std::string(name.substr(begin))) + " ";
  for (const auto& [words, count] : kUnits)
    if (words.find(word) != std::string_view::npos) return Nanos{count};
  return std::nullopt;
}

Value in_nanoseconds(const Value& time, Nanos unit) {
  Value number = time;  // some writers quote 64-bit numbers
  if (time.is_string() && parse_json(time.as_text(), number, nullptr)) return time;
  if (int64_t count = 0; number.is_int())
    return __builtin_mul_overflow(number.as_int(), unit.count, &count) ? Value() : Value(count);
  if (!number.is_double()) return time;
  const long double count = static_cast<long double>(number.as_double()) * unit.count;
  return std::abs(count) < 9e18L ? Value(static_cast<int64_t>(std::llround(count))) : Value();
}

}  // namespace assay
