// Which format a text is in, by its first bytes.
#include <algorithm>

#include "checkers/formats/history_readers.h"
#include "checkers/base/formatting.h"

namespace assay {
namespace {

constexpr std::string_view kBlanks = " \t\r\n,";

std::string_view without_blanks(std::string_view text) {
  const size_t first = text.find_first_not_of(kBlanks);
  return text.substr(std::min(first, text.size()));
}

// Past comments, and the bracket that holds everything.
std::string_view first_form(std::string_view text) {
  text = without_blanks(text);
  while (text.starts_with(';')) {
    text.remove_prefix(std::min(text.find('\n'), text.size()));
    text = without_blanks(text);
  }
  return text;
}

// Past lines that start with "# " or "//". A tag of EDN has no space after its "#".
std::string_view without_comment_lines(std::string_view text) {
  const auto is_comment = [](std::string_view line) {
    return line.starts_with("//") ||
           (line.starts_with('#') && (line.size() == 1 || line[1] == ' ' || line[1] == '#' ||
                                      line.find_first_of("{[(") == line.npos));
  };
  while (is_comment(text.substr(0, text.find('\n'))))
    text = without_blanks(text.substr(std::min(text.find('\n'), text.size())));
  return text;
}

}  // namespace

bool has_type_column(std::string_view text) {
  for (const std::string_view type : {":invoke", ":ok", ":fail", ":info"}) {
    for (size_t at = text.find(type); at != text.npos; at = text.find(type, at + 1)) {
      const size_t end = at + type.size(), next = text.find_first_not_of(" \t", end);
      const bool is_map_value = text.substr(0, at).ends_with(":type ");
      if (!is_map_value && next != text.npos && next > end && text[next] == ':') return true;
    }
  }
  return false;
}

bool starts_with_columns(std::string_view line) {
  const std::string_view process = line.substr(0, line.find_first_of(" \t"));
  if (process.find_first_not_of("0123456789") != process.npos && process != ":nemesis")
    return false;
  line.remove_prefix(process.size());
  if (process.empty() || line.find_first_not_of(" \t") == line.npos) return false;
  line.remove_prefix(line.find_first_not_of(" \t"));
  return line.starts_with(':');
}

std::string wrapped_list(std::string_view head) {
  std::vector<std::string_view> path;
  for (size_t at = 0; at < head.size() && head[at] != '['; ++at) {
    if (head[at] == '{') path.emplace_back("");
    if (head[at] == '}' && !path.empty()) path.pop_back();
    if (path.empty() && kBlanks.find(head[at]) == kBlanks.npos) return "";
    if (head[at] != '"') continue;
    const size_t begin = ++at;
    while (at < head.size() && head[at] != '"') at += head[at] == '\\' ? 2 : 1;
    const std::string_view rest = without_blanks(head.substr(std::min(at + 1, head.size())));
    if (!rest.starts_with(':')) continue;
    path.back() = head.substr(begin, at - begin);
    const std::string_view value = without_blanks(rest.substr(1));
    if (!value.starts_with('[')) continue;
    if (without_blanks(value.substr(1)).starts_with('{'))
      return fmt::to_string(fmt::join(path, "."));
    at = std::min(head.find(']', at), head.size());
  }
  return "";
}

HistoryFormat format_that_fits(std::string_view head, const RecordMapping& mapping) {
  if (head.starts_with(kEdnMark)) return HistoryFormat::kEdn;
  const std::string_view text = without_blanks(head);
  const std::string_view body = without_comment_lines(text);
  if (text.empty() || body.starts_with("{\"")) return HistoryFormat::kJsonl;
  const std::string_view line = body.substr(0, body.find_first_of("\r\n"));
  std::string_view form = first_form(body);
  const bool is_row = form.starts_with('[') || form.starts_with('(');
  if (is_row) form = first_form(form.substr(1));
  if (form.starts_with('{')) {
    const std::string_view inside = first_form(form.substr(1));
    if (inside.starts_with(':') || inside.starts_with('#')) return HistoryFormat::kEdn;
    const bool is_spread = without_blanks(line.substr(1)).empty() && line.size() < body.size();
    return is_row || is_spread ? HistoryFormat::kJson : HistoryFormat::kJsonl;
  }
  if (starts_with_columns(text)) return HistoryFormat::kPorcupineEtcd;
  if (has_csv_header(head, mapping)) return HistoryFormat::kCsv;
  if (text[0] == ';' || text[0] == '#' || text[0] == '(') return HistoryFormat::kEdn;
  if (is_row && (form.starts_with('#') || form.starts_with(']'))) return HistoryFormat::kEdn;
  if (is_row && form.starts_with('[')) return HistoryFormat::kJson;
  if (csv_separator(line)) return HistoryFormat::kCsv;
  if (head.find("jepsen.") != head.npos) return HistoryFormat::kPorcupineEtcd;
  // The reader of JSON Lines says best what is wrong before its first object.
  return body.find("{\"") != body.npos ? HistoryFormat::kJsonl : HistoryFormat::kGuess;
}

}  // namespace assay
