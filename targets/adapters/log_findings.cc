#include "targets/adapters/log_findings.h"

#include <algorithm>

namespace assay {
namespace {

// The colon tells a report from a banner such as "built with AddressSanitizer".
constexpr std::string_view kSanitizerMarks[] = {
    "AddressSanitizer:",           "LeakSanitizer:",    "MemorySanitizer:", "ThreadSanitizer:",
    "UndefinedBehaviorSanitizer:", "WARNING: DATA RACE"};

// "FILE:LINE:COLUMN: runtime error: ". Go's panics and scripts' errors have only the last words.
bool is_undefined_behavior(std::string_view line) {
  size_t end = line.find(": runtime error: ");
  if (end == std::string_view::npos) return false;
  for (int number = 0; number < 2; ++number) {
    const size_t colon = line.substr(0, end).find_last_not_of("0123456789");
    if (colon == std::string_view::npos || colon + 1 == end || line[colon] != ':') return false;
    end = colon;
  }
  return true;
}

}  // namespace

bool is_sanitizer_report(std::string_view line) {
  const auto occurs = [&](std::string_view mark) {
    return line.find(mark) != std::string_view::npos;
  };
  return std::ranges::any_of(kSanitizerMarks, occurs) || is_undefined_behavior(line);
}

}  // namespace assay
