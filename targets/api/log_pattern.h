// Tells the kinds of log line apart without knowing the store. Pure; shared with the agent.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace assay {

// The words of a line, with one # for each run of numbers, names such as n1, and dates.
inline std::string masked_line(std::string_view line) {
  constexpr size_t kBytesMax = 1000;
  constexpr std::string_view kBreaks = "\"'`\\,;:=|()[]{}<>!?*";
  constexpr std::string_view kDates =
      "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun";
  const auto is_break = [&](char c) {
    return c <= ' ' || c > '~' || kBreaks.find(c) != std::string_view::npos;
  };
  std::string masked;
  line = line.substr(0, kBytesMax);
  while (!line.empty()) {
    std::string_view word(line.begin(), std::find_if(line.begin(), line.end(), is_break));
    line.remove_prefix(std::min(line.size(), word.size() + 1));
    word = word.substr(0, word.find_last_not_of(".-") + 1);
    if (word.find_first_of("0123456789#") != std::string_view::npos ||
        (word.size() == 3 && kDates.find(word) != std::string_view::npos))
      word = masked.empty() || masked.ends_with('#') ? "" : "#";
    if (!word.empty()) masked.append(masked.empty() ? "" : " ").append(word);
  }
  return masked;
}

// Both are masked.
inline bool matches_pattern(std::string_view line, std::string_view pattern) {
  return !pattern.empty() && line.find(pattern) != std::string_view::npos;
}

// A pattern for the lines like this masked one: the first words of its message.
inline std::string kind_of_line(std::string_view masked) {
  constexpr int kWords = 9;
  constexpr size_t kBytesMax = 120;
  constexpr std::string_view kMessage = " msg ";  // of structured logs
  if (const size_t at = masked.find(kMessage); at != std::string_view::npos)
    masked.remove_prefix(at + kMessage.size());
  size_t end = 0;
  for (int words = 0; words < kWords && end != std::string_view::npos; ++words)
    end = masked.find(' ', end + 1);
  if (end > kBytesMax && masked.size() > kBytesMax) end = masked.rfind(' ', kBytesMax);
  return masked_line(masked.substr(0, std::min(end, kBytesMax)));
}

}  // namespace assay
