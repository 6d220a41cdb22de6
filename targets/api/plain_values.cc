#include "targets/api/plain_values.h"

#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <string>

namespace assay {
namespace plain_values {
namespace {

bool has_only_letters_digits_and(std::string_view signs, std::string_view text) {
  return std::ranges::all_of(text, [&](unsigned char c) {
    return std::isalnum(c) != 0 || signs.find(static_cast<char>(c)) != std::string_view::npos;
  });
}

// What follows "=" in a word: a short number with its unit, or a few small letters.
bool is_short_argument(std::string_view text) {
  constexpr size_t kBytesMax = 7, kUnitBytesMax = 2;
  const auto is_small = [](unsigned char c) { return std::islower(c) != 0; };
  const size_t digits = std::min(text.find_first_not_of("0123456789."), text.size());
  if (text.empty() || text.size() > kBytesMax) return false;
  if (digits == 0) return std::ranges::all_of(text, is_small);
  return text.size() - digits <= kUnitBytesMax &&
         has_only_letters_digits_and("%", text.substr(digits));
}

bool is_item(std::string_view item) {
  const size_t sign = item.find('=');
  if (sign == std::string_view::npos && item.ends_with('%')) return is_short_argument(item);
  return has_only_letters_digits_and("_.-", item.substr(0, sign)) &&
         (sign == std::string_view::npos || is_short_argument(item.substr(sign + 1)));
}

bool begins_in_existing_folder(std::string_view path) {
  const std::string_view first = path.substr(0, path.find('/', path.find_first_not_of('/')));
  return has_only_letters_digits_and("_.-+*/", path) && is_existing_path(first);
}

bool holds_for_each(bool (*holds)(std::string_view), std::string_view list, const char* signs) {
  for (size_t end = 0; (end = list.find_first_of(signs)) != std::string_view::npos;) {
    if (!holds(list.substr(0, end))) return false;
    list.remove_prefix(end + 1);
  }
  return holds(list);
}

}  // namespace
}  // namespace plain_values

bool is_plain_word(std::string_view value) {
  return plain_values::holds_for_each(plain_values::is_item, value, "+,");
}

bool is_existing_path(std::string_view value) {
  return ::access(std::string(value).c_str(), F_OK) == 0;
}

bool is_plain_path(std::string_view value) {
  return is_existing_path(value) ||
         plain_values::holds_for_each(plain_values::begins_in_existing_folder, value, ":");
}

}  // namespace assay
