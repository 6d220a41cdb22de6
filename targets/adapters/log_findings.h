// Classifies the lines of a node's log, for Target::log_finding().
#pragma once

#include <string_view>

namespace assay {

// Whether the line is from the report of a compiler's sanitizer or of Go's race detector.
bool is_sanitizer_report(std::string_view line);

// "sanitizer" for such a report, whatever the store. Otherwise the finding of the first pair of
// text and finding in `patterns` whose text is in the line, or nothing. The result points into
// `patterns`.
template <typename Patterns>
std::string_view classify_log_line(std::string_view line, const Patterns& patterns) {
  if (is_sanitizer_report(line)) return "sanitizer";
  for (const auto& [text, finding] : patterns)
    if (line.find(text) != std::string_view::npos) return finding;
  return {};
}

}  // namespace assay
