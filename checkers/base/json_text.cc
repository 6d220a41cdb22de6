#include "checkers/base/json_text.h"

#include <algorithm>
#include <vector>

#include "checkers/base/json_parser.h"
#include "checkers/base/text_encoding.h"

namespace assay {
namespace {

std::string position(std::string_view text, size_t offset) {
  const std::string_view before = text.substr(0, std::min(offset, text.size()));
  const size_t line = 1 + static_cast<size_t>(std::count(before.begin(), before.end(), '\n'));
  const size_t line_start = before.rfind('\n');
  const size_t column =
      before.size() - (line_start == std::string_view::npos ? 0 : line_start + 1) + 1;
  return std::to_string(line) + ":" + std::to_string(column);
}

bool is_flat(const Value& value) {
  if (value.is_array()) {
    return std::all_of(value.as_array().begin(), value.as_array().end(),
                       [](const Value& v) { return v.is_scalar(); });
  }
  return value.is_object() &&
         std::all_of(value.as_object().begin(), value.as_object().end(),
                     [](const auto& member) { return member.second.is_scalar(); });
}

// Replaces comments and trailing commas with spaces, so that positions stay as they are.
std::string without_comments(std::string_view original) {
  std::string text(original);
  size_t comma = text.npos;  // the last token, if it is a comma after a value
  char previous = 0;
  for (size_t at = 0; at < text.size(); ++at) {
    const std::string_view rest = original.substr(at);
    size_t length = 0;
    if (rest.starts_with("//") || rest[0] == '#') length = std::min(rest.find('\n'), rest.size());
    if (const size_t end = rest.starts_with("/*") ? rest.find("*/", 2) : rest.npos; end != rest.npos)
      length = end + 2;
    for (size_t i = at; i < at + length; ++i) text[i] = text[i] == '\n' ? '\n' : ' ';
    if (length > 0) at += length - 1;
    const char c = text[at];
    if (std::string_view(" \t\r\n").find(c) != text.npos) continue;
    if ((c == '}' || c == ']') && comma != text.npos) text[comma] = ' ';
    comma = c == ',' && previous != '{' && previous != '[' ? at : text.npos;
    previous = c;
    while (c == '"' && ++at < text.size() && text[at] != '"') at += text[at] == '\\';
  }
  return text;
}

constexpr size_t kLineMax = 90;

void append_pretty(std::string& out, const Value& value, size_t indent) {
  if (value.is_scalar()) {
    out += value.to_json();
    return;
  }
  if (is_flat(value)) {
    const std::string line = value.to_json();
    if (indent + line.size() <= kLineMax) {
      out += line;
      return;
    }
  }
  const bool object = value.is_object();
  const size_t size = object ? value.as_object().size() : value.as_array().size();
  out += object ? "{\n" : "[\n";
  for (size_t i = 0; i < size; ++i) {
    out.append(indent + 2, ' ');
    if (object) {
      append_json_string(out, value.as_object()[i].first.text());
      out += ": ";
    }
    append_pretty(out, object ? value.as_object()[i].second : value.as_array()[i], indent + 2);
    out += i + 1 < size ? ",\n" : "\n";
  }
  out.append(indent, ' ');
  out += object ? "}" : "]";
}

constexpr size_t kDocumentDepthMax = 200;  // a Value is destroyed recursively

Error error_in(std::string_view text, const std::string& name, const JsonError& error) {
  return input_error(name + ":" + position(text, error.column - 1) +
                     (error.syntax ? ": not JSON: " : ": ") + error.message());
}

}  // namespace

Result<Value> parse_json(std::string_view text, const std::string& name) {
  const Result<std::string> decoded = as_utf8(text);
  if (!decoded) return input_error(name + ": " + decoded.error().message);
  Value value;
  if (const auto error = parse_json(*decoded, value, nullptr, kDocumentDepthMax))
    return error_in(*decoded, name, *error);
  return value;
}

Result<Value> parse_config(std::string_view text, const std::string& name) {
  const Result<std::string> decoded = as_utf8(text);
  if (!decoded) return input_error(name + ": " + decoded.error().message);
  const std::string plain = without_comments(*decoded);
  if (plain.find_first_not_of(" \t\r\n") == plain.npos)
    return input_error(name + ":1:1: expected JSON, found an empty file");
  Value config;
  if (const auto error = parse_settings_json(plain, config, kDocumentDepthMax))
    return error_in(plain, name, *error);
  if (!config["$schema"].is_string()) return config;
  Value::Object members = config.as_object();
  std::erase_if(members, [](const auto& member) { return member.first.text() == "$schema"; });
  return Value::object(std::move(members));
}

std::string locate_json(std::string_view text, const std::vector<std::string>& path, bool of_name) {
  const std::string plain = without_comments(*as_utf8(text));
  return position(plain, find_in_json(plain, path, of_name));
}

std::string pretty_json(const Value& value) {
  std::string out;
  append_pretty(out, value, 0);
  out += '\n';
  return out;
}

}  // namespace assay
