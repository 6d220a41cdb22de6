#include "checkers/base/unmatched_name.h"

#include <algorithm>
#include <cctype>
#include <numeric>
#include <utility>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

size_t edit_distance(std::string_view a, std::string_view b) {
  constexpr size_t kBytesMax = 200;
  b = b.substr(0, kBytesMax);
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  for (const char c : a.substr(0, kBytesMax)) {
    size_t diagonal = row[0]++;
    for (size_t i = 1; i < row.size(); ++i)
      diagonal =
          std::exchange(row[i], std::min({row[i] + 1, row[i - 1] + 1, diagonal + (c != b[i - 1])}));
  }
  return row.back();
}

}  // namespace

std::string name_stem(std::string_view name) {
  std::string stem;
  for (const unsigned char c : name)
    if (std::isalnum(c) != 0) stem += static_cast<char>(std::tolower(c));
  if (stem.ends_with('s')) stem.pop_back();
  return stem;
}

std::string nearest_name(std::string_view name, const std::vector<std::string>& valid) {
  const auto distance = [stem = name_stem(name)](const std::string& one) {
    return edit_distance(stem, name_stem(one));
  };
  return valid.empty() ? "" : std::ranges::min(valid, {}, distance);
}

bool is_likely_typo(std::string_view name, std::string_view meant) {
  return edit_distance(name_stem(name), name_stem(meant)) <= std::min<size_t>(2, meant.size() / 3);
}

std::string did_you_mean(std::string_view name, const std::vector<std::string>& valid) {
  const std::string nearest = nearest_name(name, valid);
  return is_likely_typo(name, nearest) ? fmt::format(" (did you mean {:?}?)", nearest) : "";
}

std::string unmatched_name(std::string_view where, std::string_view name, std::string_view what,
                           const std::vector<std::string>& valid) {
  return fmt::format(
      "{}: {:.200?} matches no {}{}", where, name, what,
      valid.empty() ? "" : fmt::format("; the nearest is {:.200?}", nearest_name(name, valid)));
}

}  // namespace assay
