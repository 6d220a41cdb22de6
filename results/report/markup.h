// Text for XML and HTML (one escaping serves both, in content and in quoted attributes), and
// numbers and sentences as people read them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace assay::report {

// & < > " ' escaped; bytes that are not UTF-8, and characters that XML 1.0 does not allow, become
// U+FFFD.
std::string escape(std::string_view text);

// For a terminal or one line of text: control characters, line ends among them, become spaces;
// bytes that are not UTF-8 become U+FFFD.
std::string printable(std::string_view text);

// Several lines, safe for a CI log: as printable(), but newlines and color codes stay, and nothing
// reads as a command of a CI system ("::error" at the start of a line, "##[error]").
std::string log_safe(std::string_view text);
// The same for JSON, by escapes that leave its value as it is.
std::string json_for_logs(std::string_view json);

// For Markdown: not taken for markup, on one line.
std::string markdown_text(std::string_view text);
// The same, but what stands in backquotes stays code.
std::string markdown_prose(std::string_view text);
// A code span, and a fenced block of lines, which the text cannot end.
std::string markdown_code(std::string_view text);
std::string markdown_block(std::string_view text);

// At most `max` characters (code points), the last one "…" when something was cut off.
std::string shortened(std::string_view text, size_t max);

std::string grouped(int64_t n);                                               // "20,412"
std::string counted(int64_t n, std::string_view one, std::string_view many);  // "1 key", "3 keys"
std::string fixed(double x, int decimals);    // "13.90", whatever the locale
std::string sentence(std::string_view text);  // with a final stop if it has none
// With a capital at its start, unless it starts with a name such as n4 or k7.
std::string capitalised(std::string_view text);

// A relative path as a link.
std::string url_path(std::string_view path);

}  // namespace assay::report
