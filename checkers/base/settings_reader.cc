#include "checkers/base/settings_reader.h"

#include <algorithm>
#include <charconv>

namespace assay {

std::optional<int64_t> parse_integer(std::string_view text, int64_t min, int64_t max) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool whole = error == std::errc() && end == text.data() + text.size();
  return whole && number >= min && number <= max ? std::optional(number) : std::nullopt;
}

std::string SettingsReader::text(const std::string& name) const {
  return texts_.contains(name) ? texts_.at(name) : "";
}

void SettingsReader::expected(const std::string& name, const std::string& what) {
  if (mistake_) return;
  mistake_ =
      input_error(owner_ + "." + name + ": expected " + what + ", found \"" + text(name) + "\"");
}

int64_t SettingsReader::number(const std::string& name, int64_t min, int64_t max,
                               const std::string& what) {
  if (const auto number = parse_integer(text(name), min, max)) return *number;
  expected(name, !what.empty()
                     ? what
                     : "a whole number from " + std::to_string(min) + " to " + std::to_string(max));
  return min;
}

bool SettingsReader::flag(const std::string& name) {
  return one_of(name, {"true", "false"}) == "true";
}

Nanos SettingsReader::duration(const std::string& name, Nanos max) {
  const auto span = parse_duration(text(name));
  if (span && span->count >= 0 && *span <= max) return *span;
  expected(name,
           "a duration such as 300ms" + (max == kNever ? "" : ", at most " + format_duration(max)));
  return {};
}

std::string SettingsReader::one_of(const std::string& name, const std::vector<std::string>& words) {
  if (std::ranges::count(words, text(name)) > 0) return text(name);
  std::string known = words.front();
  for (size_t i = 1; i < words.size(); ++i)
    known += (i + 1 < words.size() ? ", " : " or ") + words[i];
  expected(name, known);
  return words.front();
}

}  // namespace assay
