#include "checkers/history/json_text.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "checkers/history/formats/history_io_json.h"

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

// Walks a text that is known to be JSON, so that only the structure needs to be followed.
class Walker {
 public:
  explicit Walker(std::string_view text) : text_(text) {}

  size_t find(const std::vector<std::string>& path, bool of_name) {
    space();
    size_t found = at_;
    for (size_t i = 0; i < path.size(); ++i) {
      const std::optional<size_t> name = enter(path[i]);
      if (!name) return found;
      found = of_name && i + 1 == path.size() ? *name : at_;
    }
    return found;
  }

 private:
  // Moves from the value at_ to its member; the start of its name (of the item itself).
  std::optional<size_t> enter(const std::string& step) {
    const bool object = text_[at_] == '{';
    if (!object && text_[at_] != '[') return std::nullopt;
    ++at_;
    for (size_t i = 0;; ++i) {
      space();
      if (text_[at_] == '}' || text_[at_] == ']') return std::nullopt;
      const size_t start = at_;
      std::string name = std::to_string(i);
      if (object) {
        skip_string();
        name = parse_json(text_.substr(start, at_ - start), "")->as_text();
        space();
        ++at_;  // the colon
        space();
      }
      if (name == step) return start;
      skip();
      space();
      if (text_[at_] == ',') ++at_;
    }
  }

  void skip() {
    int depth = 0;
    do {
      const char c = text_[at_];
      if (c == '"') {
        skip_string();
        continue;
      }
      if (c == '{' || c == '[') ++depth;
      if (c == '}' || c == ']') --depth;
      ++at_;
    } while (at_ < text_.size() &&
             (depth > 0 || std::string_view(",]}").find(text_[at_]) == std::string_view::npos));
  }

  void skip_string() {
    for (++at_; text_[at_] != '"'; ++at_) {
      if (text_[at_] == '\\') ++at_;
    }
    ++at_;
  }

  void space() {
    while (at_ < text_.size() &&
           std::string_view(" \t\r\n").find(text_[at_]) != std::string_view::npos) {
      ++at_;
    }
  }

  std::string_view text_;
  size_t at_ = 0;
};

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

bool starts_like_yaml(std::string_view text) {
  const std::string_view word = text.substr(0, text.find_first_of(" \t\r\n"));
  return word == "---" || word == "-" || word == "%YAML" ||
         (word.ends_with(':') && word.find_first_of("{[\"") == word.npos);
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

enum class Document : uint8_t { kData, kSettings };

Result<Value> parse_document(std::string_view text, const std::string& name, Document kind) {
  constexpr size_t kDocumentDepthMax = 200;  // a Value is destroyed recursively
  const size_t mark = text.starts_with("\xef\xbb\xbf") ? 3 : 0;
  Value value;
  const auto error = kind == Document::kSettings
                         ? parse_settings_json(text.substr(mark), value, kDocumentDepthMax)
                         : parse_json(text.substr(mark), value, nullptr, kDocumentDepthMax);
  if (!error) return value;
  return input_error(name + ":" + position(text, mark + error->column - 1) +
                     (error->syntax ? ": not JSON: " : ": ") + error->message());
}

}  // namespace

Result<Value> parse_json(std::string_view text, const std::string& name) {
  return parse_document(text, name, Document::kData);
}

Result<Value> parse_config(std::string_view text, const std::string& name) {
  const std::string plain = without_comments(text);
  const size_t first = plain.find_first_not_of(" \t\r\n\xef\xbb\xbf");
  if (first == plain.npos) return input_error(name + ":1:1: expected JSON, found an empty file");
  Result<Value> config = parse_document(plain, name, Document::kSettings);
  if (!config && starts_like_yaml(std::string_view(plain).substr(first)))
    return input_error(name + ":" + position(text, first) + ": expected JSON, which may have comments, found YAML");
  if (!config || !(*config)["$schema"].is_string()) return config;
  Value::Object members = config->as_object();
  std::erase_if(members, [](const auto& member) { return member.first.text() == "$schema"; });
  return Value::object(std::move(members));
}

std::string locate_json(std::string_view text, const std::vector<std::string>& path, bool of_name) {
  return position(text, Walker(without_comments(text)).find(path, of_name));
}

std::string pretty_json(const Value& value) {
  std::string out;
  append_pretty(out, value, 0);
  out += '\n';
  return out;
}

}  // namespace assay
