#include "results/assessment/crash_name.h"

#include <algorithm>
#include <cctype>
#include <sstream>
#include <vector>

#include "checkers/base/formatting.h"
#include "checkers/cluster/node_exits.h"
#include "checkers/witness/anomalies.h"
#include "results/report/markup.h"

namespace assay {
namespace {

// "wal-0001-6e7d:" becomes "wal-#-#:". Names of months and days count as numbers.
std::string mask_numbers(std::string_view word) {
  constexpr std::string_view kDates =
      " Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun ";
  std::string masked;
  while (!word.empty()) {
    const auto end =
        std::ranges::find_if(word, [](unsigned char c) { return std::isalnum(c) == 0; });
    const std::string_view part = word.substr(0, std::max<size_t>(1, end - word.begin()));
    const bool varies = part.find_first_of("0123456789") != std::string_view::npos ||
                        kDates.find(fmt::format(" {} ", part)) != std::string_view::npos;
    masked += varies ? "#" : part;
    word.remove_prefix(part.size());
  }
  return masked;
}

// A log line without its timestamp, directories and numbers.
std::string normalised_log_line(std::string_view line) {
  std::istringstream stream(report::printable(log_message(line)));
  std::vector<std::string> words;
  for (std::string word; stream >> word;) {
    if (std::ranges::count(word, '/') > 1) word.erase(0, word.rfind('/') + 1);
    word = mask_numbers(word);
    // A list of values, as in "node 2, follower of term 7", varies in more than its numbers.
    if (word == "#," && words.size() >= 3) break;
    const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0; };
    if (!words.empty() || std::ranges::count_if(word, is_letter) > 1) words.push_back(word);
  }
  return report::shortened(fmt::format("{}", fmt::join(words, " ")), 200);
}

}  // namespace

std::string crash_name(std::string_view variant) {
  constexpr std::string_view kPrefix = anomaly_variant::kLoggedPrefix;
  const size_t logged = variant.find(kPrefix);  // at the start, or after an exit's code
  if (logged == std::string_view::npos) return std::string(variant);
  // A Go program may log a message and then panic with it. Both lines get the same name.
  constexpr std::string_view kPanic = "panic: ";
  std::string line = normalised_log_line(variant.substr(logged + kPrefix.size()));
  if (line.starts_with(kPanic)) line.erase(0, kPanic.size());
  return std::string(variant.substr(0, logged)) + line;
}

}  // namespace assay
