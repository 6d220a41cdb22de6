#include "targets/adapters/exec/description_reader.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "checkers/base/formatting.h"
#include "checkers/base/json_schema.h"
#include "checkers/base/json_text.h"
#include "targets/adapters/exec/placeholders.h"

namespace assay::exec {
namespace {

bool is_word(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_';
  });
}

}  // namespace

void DescriptionReader::wrong(JsonPath path, const std::string& message, bool of_name) {
  if (error) return;
  if (!group[path[0]].is_null() && path[0] != "bootstrap")
    path.insert(path.begin(), {"groups", group_kind});
  const Value& of_layout =
      path[0] == "claims" && path.size() > 1 ? layout["claims"][path[1]] : layout[path[0]];
  if (!of_layout.is_null()) path.insert(path.begin(), {"layouts", layout_name});
  std::string dotted;
  for (const std::string& step : path) dotted += (dotted.empty() ? "" : ".") + step;
  error =
      input_error(file + ":" + locate_json(source, path, of_name) + ": " + dotted + ": " + message);
}

void DescriptionReader::word(std::string_view text, const JsonPath& path, bool of_name) {
  if (is_word(text)) return;
  wrong(path, "expected letters, digits, - and _, found " + Value(text).to_json(), of_name);
}

void DescriptionReader::filled(const Value& text, const JsonPath& path) {
  const Layout sample{
      .nodes = {{0, "n1", "10.0.0.1", 1, 2, "/n1"}, {1, "n2", "10.0.0.2", 1, 2, "/n2"}},
      .backup = has_backup ? 1 : -1};
  const bool changes_member =
      path.size() > 1 && path[0] == "membership" && (path[1] == "add" || path[1] == "remove");
  auto done = fill(text.as_text(), {sample, sample.nodes[0], file, settings, ports, paths,
                                    changes_member ? &sample.nodes[1] : nullptr, groups});
  if (!done) wrong(path, done.error().message);
}

Command DescriptionReader::command(const Value& json, JsonPath path) {
  const Value* value = &json;
  for (const std::string& step : path) value = &(*value)[step];
  Command command;
  for (const Value& word : json_items(*value)) {
    path.push_back(std::to_string(command.size()));
    filled(word, path);
    path.pop_back();
    command.emplace_back(word.as_text());
  }
  path.emplace_back("0");
  if (!command.empty() && command[0].empty()) wrong(path, "expected a program, found \"\"");
  return command;
}

Nanos DescriptionReader::duration(const Value& json, const JsonPath& path, Nanos fallback) {
  const Value* value = &json;
  for (const std::string& step : path) value = &(*value)[step];
  if (!value->is_string()) return fallback;
  const auto parsed = parse_duration(std::string(value->as_text()));
  if (parsed && *parsed > Nanos{}) return *parsed;
  wrong(path, "expected a duration such as 10s or 500ms, found " + value->to_json());
  return fallback;
}

Nanos DescriptionReader::command_time_limit(const Value& json, const JsonPath& path,
                                            Nanos fallback) {
  const Nanos limit = duration(json, path, fallback);
  if (limit > kCommandTimeMax)
    wrong(path, "expected at most " + format_duration(kCommandTimeMax) + ", found " +
                    format_duration(limit));
  return limit;
}

std::string DescriptionReader::text_with_placeholders(const Value& value, const JsonPath& path) {
  if (!value.is_string()) return "";
  filled(value, path);
  return std::string(value.as_text());
}

const Value::Object& json_members(const Value& value) {
  static const Value::Object none;
  return value.is_object() ? value.as_object() : none;
}

const Value::Array& json_items(const Value& value) {
  static const Value::Array none;
  return value.is_array() ? value.as_array() : none;
}

std::optional<std::string> file_text(const std::string& file) {
  std::ifstream stream(file);
  std::ostringstream text;
  std::error_code ignored;
  if (!stream || std::filesystem::is_directory(file, ignored)) return std::nullopt;
  if (stream.peek() != EOF && !(text << stream.rdbuf())) return std::nullopt;
  return text.str();
}

}  // namespace assay::exec
