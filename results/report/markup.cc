#include "results/report/markup.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "checkers/base/formatting.h"
#include "checkers/base/utf8.h"
#include "checkers/witness/words.h"

namespace assay::report {
namespace {

constexpr std::string_view kReplacement = "\xEF\xBF\xBD";

// The length of the UTF-8 character at the start of the text, 0 when there is none. XML has no
// U+FFFE and U+FFFF.
size_t character_length(std::string_view text) {
  if (static_cast<unsigned char>(text[0]) < 0x80) return 1;
  if (text.starts_with("\xEF\xBF\xBE") || text.starts_with("\xEF\xBF\xBF")) return 0;
  return utf8_sequence(text);
}

// "\\u202e" if the text starts with a character that reorders or breaks the rest of its line.
std::string escaped_layout_control(std::string_view text) {
  if (text.starts_with("\xD8\x9C")) return "\\u061c";
  if (!text.starts_with('\xE2') || character_length(text) != 3) return "";
  const int code = 0x2000 | (text[1] & 0x3F) << 6 | (text[2] & 0x3F);
  const bool is_control = code == 0x200E || code == 0x200F || (code >= 0x2028 && code <= 0x202E) ||
                          (code >= 0x2066 && code <= 0x2069);
  return is_control ? fmt::format("\\u{:04x}", code) : "";
}

std::string_view entity(char c) {
  switch (c) {
    case '&':
      return "&amp;";
    case '<':
      return "&lt;";
    case '>':
      return "&gt;";
    case '"':
      return "&quot;";
    case '\'':
      return "&#39;";
    default:
      return {};
  }
}

bool allowed(char c) {
  return static_cast<unsigned char>(c) >= 0x20 || c == '\n' || c == '\t' || c == '\r';
}

}  // namespace

std::string escape(std::string_view text) {
  std::string out;
  out.reserve(text.size() + text.size() / 8);
  while (!text.empty()) {
    const size_t length = character_length(text);
    if (length > 1) {
      const std::string control = escaped_layout_control(text);
      out += control.empty() ? text.substr(0, length) : control;
    } else if (length == 0 || !allowed(text[0])) {
      out += kReplacement;
    } else if (const std::string_view escaped = entity(text[0]); !escaped.empty()) {
      out += escaped;
    } else {
      out += text[0];
    }
    text.remove_prefix(length == 0 ? 1 : length);
  }
  return out;
}

std::string printable(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const size_t length = character_length(text);
    const auto first = static_cast<unsigned char>(text[0]);
    const bool c1 = length == 2 && first == 0xC2 && static_cast<unsigned char>(text[1]) < 0xA0;
    if (length == 0) {
      out += kReplacement;
    } else if (c1 || first < 0x20 || first == 0x7F) {
      out += ' ';
    } else {
      const std::string control = length > 1 ? escaped_layout_control(text) : "";
      out += control.empty() ? text.substr(0, length) : control;
    }
    text.remove_prefix(length == 0 ? 1 : length);
  }
  return out;
}

// The length of a color code of ours, such as ESC[1;31m, at the start of the text; else 0.
static size_t color_code_length(std::string_view text) {
  if (text.starts_with("\033[0m")) return 4;
  return text.starts_with("\033[1;3") && text.size() >= 7 && text[6] == 'm' ? 7 : 0;
}

static bool starts_log_command(std::string_view text) {
  return text.starts_with("##[") || text.starts_with("##vso[") || text.starts_with("##teamcity[");
}

std::string log_safe(std::string_view text) {
  std::string clean;
  while (!text.empty()) {
    const size_t end = std::min(text.find_first_of("\n\033"), text.size());
    clean += printable(text.substr(0, end));
    text.remove_prefix(end);
    const size_t kept = text.starts_with('\n') ? 1 : color_code_length(text);
    clean += kept > 0 || text.empty() ? text.substr(0, kept) : " ";
    text.remove_prefix(std::min(std::max<size_t>(kept, 1), text.size()));
  }
  std::string out;
  bool line_start = true;  // so far only what a CI runner may trim as white space
  for (size_t i = 0; i < clean.size(); ++i) {
    const std::string_view rest = std::string_view(clean).substr(i);
    if (line_start && rest.starts_with("::")) out += '\\';
    out += rest[0];
    if (starts_log_command(rest)) out += '\\';
    line_start = rest[0] == '\n' || (line_start && (rest[0] == ' ' || (rest[0] & 0x80) != 0));
  }
  return out;
}

std::string json_for_logs(std::string_view json) {
  std::string out;
  for (size_t i = 0; i < json.size(); ++i) {
    const auto byte = [&](size_t at) { return static_cast<unsigned char>(json[at]); };
    const bool c1 = byte(i) == 0xC2 && i + 1 < json.size() && byte(i + 1) < 0xA0;
    if (c1 || byte(i) == 0x7F || starts_log_command(json.substr(i))) {
      out += fmt::format("\\u{:04x}", byte(c1 ? ++i : i));
    } else if (const std::string control = escaped_layout_control(json.substr(i)); !control.empty()) {
      out += control;
      i += character_length(json.substr(i)) - 1;
    } else {
      out += json[i];
    }
  }
  return out;
}

std::string markdown_text(std::string_view text) {
  std::string out;
  for (char c : printable(text)) {
    if (std::string_view("\\`*_[]<>|#&~").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return out;
}

std::string markdown_prose(std::string_view text) {
  std::string out;
  for (size_t open; (open = text.find('`')) != text.npos;) {
    const size_t close = text.find('`', open + 1);
    if (close == text.npos) break;
    out += markdown_text(text.substr(0, open));
    // Adjacent backquotes would open a span of another kind.
    out += close == open + 1 || out.ends_with('`') ? markdown_text(text.substr(open, close + 1 - open))
                                                   : markdown_code(text.substr(open + 1, close - open - 1));
    text.remove_prefix(close + 1);
  }
  return out + markdown_text(text);
}

static std::string fence_around(std::string_view text, size_t length) {
  size_t run = 0;
  for (const char c : text) {
    run = c == '`' ? run + 1 : 0;
    length = std::max(length, run + 1);
  }
  return std::string(length, '`');
}

std::string markdown_code(std::string_view text) {
  const std::string fence = fence_around(text, 1);
  return text.empty() ? "" : fmt::format("{0}{1}{2}{1}{0}", fence, fence.size() > 1 ? " " : "", printable(text));
}

std::string markdown_block(std::string_view text) {
  return fmt::format("{0}\n{1}{2}{0}\n", fence_around(text, 3), log_safe(text), text.ends_with('\n') ? "" : "\n");
}

std::string shortened(std::string_view text, size_t max) {
  size_t characters = 0;
  size_t cut = 0;  // where the text ends if it has to be cut
  for (size_t i = 0; i < text.size(); ++characters) {
    if (characters + 1 == max) cut = i;
    if (characters == max) return std::string(text.substr(0, cut)) + "…";
    const size_t length = character_length(text.substr(i));
    i += length == 0 ? 1 : length;
  }
  return std::string(text);
}

std::string grouped(int64_t n) { return assay::grouped(n); }

std::string counted(int64_t n, std::string_view one, std::string_view many) {
  std::string out = grouped(n);
  out.append(" ").append(n == 1 ? one : many);
  return out;
}

std::string fixed(double x, int decimals) {
  char buffer[400];
  const auto [end, error] =
      std::to_chars(buffer, buffer + sizeof buffer, x, std::chars_format::fixed, decimals);
  if (error != std::errc()) return "?";
  std::string out(buffer, end);
  if (out[0] == '-' && out.find_first_of("123456789") == std::string::npos) out.erase(0, 1);
  return out;
}

std::string sentence(std::string_view text) {
  std::string out(text);
  if (!out.empty() && std::string_view(".!?:…").find(out.back()) == std::string_view::npos) {
    out += '.';
  }
  return out;
}

std::string capitalised(std::string_view text) {
  std::string out(text);
  const auto is_small = [](char c) { return c >= 'a' && c <= 'z'; };
  const std::string_view word = text.substr(0, text.find(' '));
  if (word.size() > 1 && std::all_of(word.begin(), word.end(), is_small)) {
    out[0] = static_cast<char>(out[0] - 'a' + 'A');
  }
  return out;
}

std::string url_path(std::string_view path) {
  std::string url;
  for (const unsigned char c : path) {
    const bool plain = std::isalnum(c) != 0 || std::string_view("/.-_+").find(c) != std::string_view::npos;
    url += plain ? std::string(1, c) : fmt::format("%{:02X}", c);
  }
  return url;
}

}  // namespace assay::report
