#include "results/spec/option_syntax.h"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "checkers/base/formatting.h"
#include "checkers/base/option_role.h"
#include "checkers/base/settings_reader.h"
#include "checkers/checker.h"
#include "results/measure/requirement.h"

namespace assay::option_syntax {
namespace {

constexpr const char* kString = R"("type": "string")";
constexpr const char* kStrings = R"("$ref": "#/$defs/names")";

Error expected(std::string_view what, const std::string& found) {
  return input_error(fmt::format("expected {}, found \"{}\"", what, found));
}

Names split_at_commas(const std::string& list) {
  Names parts;
  std::istringstream stream(list);
  for (std::string part; std::getline(stream, part, ',');) parts.push_back(part);
  return parts;
}

Value joined_or_none(const auto& items) {
  return items.empty() ? std::string("none") : fmt::to_string(fmt::join(items, ","));
}

bool is_not_none(std::string_view value) { return value != "none"; }

// In the largest unit that is exact.
std::string exact(Nanos time) {
  constexpr std::pair<int64_t, const char*> kUnits[] = {{3'600'000'000'000, "h"},
                                                        {60'000'000'000, "m"},
                                                        {1'000'000'000, "s"},
                                                        {1'000'000, "ms"},
                                                        {1'000, "us"}};
  for (const auto& [size, name] : kUnits)
    if (time.count % size == 0) return std::to_string(time.count / size) + name;
  return std::to_string(time.count) + "ns";
}

template <typename T>
Value as_value(const T& value) {
  return Value(value);
}

Value as_object(const TextsByName& texts) {
  Value::Object members;
  for (const auto& [name, value] : texts) members.emplace_back(Symbol(name), value);
  return Value::object(std::move(members));
}

// "kill:leader,kill:all,pause": the shapes of one kind are gathered.
Result<void> read_faults(const std::string& list, std::vector<FaultSpec>& all) {
  constexpr const char* kWhat = "none, or faults such as kill:leader,partition,pause";
  all.clear();
  if (list == "none") return {};
  for (const std::string& item : split_at_commas(list)) {
    const size_t colon = item.find(':');
    const std::string kind = item.substr(0, colon);
    if (kind.empty() || kind == "none") return expected(kWhat, list);
    auto fault = std::ranges::find(all, kind, &FaultSpec::kind);
    const bool is_new = fault == all.end();
    if (is_new) fault = all.insert(all.end(), FaultSpec{kind, {}});
    if (colon == std::string::npos) {
      fault->shapes.clear();
    } else if (is_new || !fault->shapes.empty()) {
      fault->shapes.push_back(item.substr(colon + 1));
    }
  }
  if (all.empty()) return expected(kWhat, list);
  return {};
}

// "valid", "invalid:linearizable"
Result<void> read_verdict(const std::string& given, TextsByName& by_path) {
  const size_t colon = given.find(':');
  const std::string word = given.substr(0, colon);
  if (word != "valid" && word != "invalid" && word != "blocked")
    return expected("valid, invalid or blocked, with an optional :CHECKER", given);
  const std::string path = colon == std::string::npos ? "" : given.substr(colon + 1);
  const std::string checker = path.substr(0, path.find('/'));
  if (colon != std::string::npos && find_checker(checker) == nullptr) {
    Names known;
    for (const Checker* one : all_checkers()) known.emplace_back(one->name());
    return input_error(
        fmt::format("unknown checker \"{}\": expected one of {}", checker, fmt::join(known, ", ")));
  }
  by_path[path] = word;
  return {};
}

}  // namespace

Syntax<bool> flag() {
  return {{"", R"("type": "boolean")"},
          [](const std::string& word, bool& value) -> Result<void> {
            value = word == "true" || word.empty();
            if (!value && word != "false") return expected("true or false", word);
            return {};
          },
          as_value<bool>};
}

Syntax<int64_t> count(int64_t min, int64_t max, const char* placeholder) {
  return {{placeholder, fmt::format(R"("type": "integer", "minimum": {})", min)},
          [=](const std::string& digits, int64_t& value) -> Result<void> {
            const auto number = parse_integer(digits, min, max);
            if (!number)
              return expected(fmt::format("a whole number from {} to {}", min, max), digits);
            value = *number;
            return {};
          },
          as_value<int64_t>};
}

Syntax<int64_t> choice(const std::vector<const char*>& words) {
  return {{fmt::to_string(fmt::join(words, "|")),
           fmt::format(R"("enum": ["{}"])", fmt::join(words, R"(", ")"))},
          [=](const std::string& word, int64_t& value) -> Result<void> {
            value = std::find(words.begin(), words.end(), word) - words.begin();
            if (value < std::ssize(words)) return {};
            return expected(fmt::format("{} or {}", fmt::join(words.begin(), words.end() - 1, ", "),
                                        words.back()),
                            word);
          },
          [=](int64_t value) { return Value(words.at(value)); }};
}

Syntax<Nanos> duration(Nanos min, Nanos max) {
  return {{"TIME", R"("$ref": "#/$defs/duration")"},
          [=](const std::string& given, Nanos& value) -> Result<void> {
            const auto time = parse_duration(given);
            if (!time || *time < min)
              return expected(fmt::format("a duration of at least {} such as 30s, 500ms or 10m",
                                          format_duration(min)),
                              given);
            if (*time > max) return expected("at most " + exact(max), given);
            value = *time;
            return {};
          },
          exact};
}

Syntax<std::string> text(const char* placeholder) {
  return {{placeholder, kString},
          [](const std::string& given, std::string& value) -> Result<void> {
            value = given;
            return {};
          },
          as_value<std::string>};
}

Syntax<std::string> folder() {
  return {{"DIR", kString},
          [](const std::string& path, std::string& value) -> Result<void> {
            if (path.empty()) return expected("a folder", path);
            value = path;
            return {};
          },
          as_value<std::string>};
}

Syntax<std::string> file() {
  return {{"FILE", kString},
          [](const std::string& path, std::string& value) -> Result<void> {
            if (path.empty()) return expected("a file", path);
            value = std::filesystem::absolute(path).lexically_normal();
            return {};
          },
          as_value<std::string>};
}

Syntax<Names> names(const char* placeholder, const char* what) {
  return {{placeholder, kString, is_not_none},
          [=](const std::string& list, Names& value) -> Result<void> {
            if (list.empty()) return expected(what, list);
            value = list == "none" ? Names() : split_at_commas(list);
            return {};
          },
          joined_or_none<Names>};
}

Syntax<int64_t> rate() {
  return {{"N", R"("anyOf": [{"type": "number", "minimum": 0}, {"const": "max"}])"},
          [](const std::string& given, int64_t& value) {
            value = 0;
            return given == "max" ? Result<void>() : count(1, 100'000'000).read(given, value);
          },
          [](int64_t value) { return value == 0 ? Value("max") : Value(value); }};
}

Syntax<int64_t> seed() {
  Syntax<int64_t> syntax = count(0, INT64_MAX).in_schema(R"("type": "integer")");
  syntax.form.differs_in_series = true;
  return syntax;
}

Syntax<TestSpec> clients() {
  return {{"N", R"("anyOf": [{"type": "integer", "minimum": 1}, {"type": "string"}])"},
          [](const std::string& given, TestSpec& spec) -> Result<void> {
            const bool per_node = given.ends_with('n');
            const auto number =
                parse_integer(given.substr(0, given.size() - (per_node ? 1 : 0)), 1, 10'000);
            if (!number)
              return expected("a number of clients such as 20, or per node such as 4n", given);
            spec.concurrency = per_node ? std::nullopt : std::optional(static_cast<int>(*number));
            spec.concurrency_per_node = per_node ? static_cast<int>(*number) : 0;
            return {};
          },
          [](const TestSpec& spec) {
            if (spec.concurrency_per_node > 0)
              return Value(fmt::format("{}n", spec.concurrency_per_node));
            return spec.concurrency ? Value(*spec.concurrency) : Value();
          }};
}

Syntax<std::vector<FaultSpec>> faults() {
  return {{"FAULTS", kStrings, is_not_none}, read_faults, [](const std::vector<FaultSpec>& all) {
            Names items;
            for (const auto& [kind, shapes] : all) {
              if (shapes.empty()) items.push_back(kind);
              for (const std::string& shape : shapes)
                items.push_back(fmt::format("{}:{}", kind, shape));
            }
            return joined_or_none(items);
          }};
}

Syntax<std::optional<Names>> sequences() {
  return {
      {"NAMES", kString, [](std::string_view list) { return list != "none" && list != "all"; }},
      [](const std::string& list, std::optional<Names>& value) -> Result<void> {
        value.reset();
        if (list == "all") return {};
        return names("", "all, none, or names of scenarios").read(list, value.emplace());
      },
      [](const std::optional<Names>& value) { return value ? joined_or_none(*value) : Value(); }};
}

Syntax<std::vector<OptionRole>> tunings() {
  const Syntax<Names> list = names("NAMES", "none, or names from `assay list roles`");
  return {list.form,
          [=](const std::string& given, std::vector<OptionRole>& roles) -> Result<void> {
            Names words;
            if (auto read = list.read(given, words); !read) return read;
            roles.clear();
            for (const std::string& word : words) {
              const auto role = parse_option_role(word);
              if (!role) return role.error();
              if (std::ranges::count(roles, *role) == 0) roles.push_back(*role);
            }
            return {};
          },
          [](const std::vector<OptionRole>& roles) { return joined_or_none(role_names(roles)); }};
}

Syntax<TextsByName> settings() {
  return {{.placeholder = "TARGET.OPTION=VALUE",
           .schema = R"("type": "object")",
           .subject = [](std::string_view given) { return given.substr(0, given.find('=')); }},
          [](const std::string& given, TextsByName& value) -> Result<void> {
            const size_t equals = given.find('=');
            if (equals == std::string::npos || given.find('.') > equals)
              return expected("target.option=value", given);
            value[given.substr(0, equals)] = given.substr(equals + 1);
            return {};
          },
          as_object};
}

Syntax<TextsByName> verdicts() {
  return {{.placeholder = "VERDICT[:CHECKER]",
           .schema = R"("anyOf": [{"$ref": "#/$defs/word"}, {"type": "string"}, )"
                     R"({"type": "object", "additionalProperties": {"$ref": "#/$defs/word"}}])",
           .subject =
               [](std::string_view given) {
                 return given.substr(std::min(given.find(':'), given.size()));
               }},
          read_verdict,
          as_object};
}

Syntax<Names> limits() {
  return {{.placeholder = "LIMIT",
           .schema = kStrings,
           .subject = [](std::string_view given) { return given; }},
          [](const std::string& limit, Names& all) -> Result<void> {
            const auto parsed = parse_requirement(limit);
            if (!parsed) return parsed.error();
            if (parsed->relative)
              return expected("an absolute limit outside `assay compare`", limit);
            if (std::ranges::count(all, limit) == 0) all.push_back(limit);
            return {};
          },
          [](const Names& all) { return Value::array(Value::Array(all.begin(), all.end())); }};
}

}  // namespace assay::option_syntax
