#include "checkers/formats/record_mapping.h"

#include <fnmatch.h>

#include <algorithm>
#include <array>

#include "checkers/base/formatting.h"
#include "checkers/base/text_encoding.h"
#include "checkers/formats/time_units.h"

namespace assay {
namespace {

constexpr std::array<std::string_view, kFieldRoles> kRoleNames = {
    "process", "f",        "key",    "value",   "input",  "output",   "old",    "call",
    "return",  "duration", "time",   "type",    "error",  "id",       "invoke", "ok",
    "fail",    "info",     "absent", "records", "ignore", "step.ROLE"};
constexpr std::string_view kStepPrefix = "step.";

// These match without "_", "-" and spaces; calls and returns also with the endings of times.
constexpr std::string_view kBuiltInMapping = R"(
process=process|client|clientid|thread
f=f|op|operation
key=key
value=value
input=input|argument
output=output|result
call=call|called|start|started|invoked|invoke|begin
return=return|returned|end|ended|complete|completed|finish|finished
time=time
type=type|status|outcome|ok|success
error=error
f=input|argument.f|op|operation
key=input|argument.key
input=input|argument.value
output=output|result.value
type=output|result.type|status|outcome|ok|success
)";

constexpr size_t kMappingBytesMax = 64 << 10, kPathsMax = 64;

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r") + 1);
}

std::vector<std::string_view> pieces(std::string_view text, char separator) {
  std::vector<std::string_view> all;
  for (size_t at = 0; at <= text.size();) {
    const size_t end = std::min(text.find(separator, at), text.size());
    all.push_back(trimmed(text.substr(at, end - at)));
    at = end + 1;
  }
  return all;
}

// Empty if a name is missing, or if there are too many.
std::vector<std::string> paths_of(std::string_view text) {
  std::vector<std::string> paths{""};
  for (const std::string_view step : pieces(text, '.')) {
    std::vector<std::string> longer;
    for (const std::string_view name : pieces(step, '|')) {
      if (name.empty() || longer.size() + paths.size() > kPathsMax) return {};
      for (const std::string& path : paths)
        longer.push_back((path.empty() ? "" : path + ".") + plain_word(name));
    }
    paths = std::move(longer);
  }
  return paths;
}

// "|" joins the names of one step, but "a.b|c.d" may as well mean two whole paths.
std::vector<std::string> alternatives_in(std::string_view text) {
  std::vector<std::string> paths = paths_of(text);
  const std::vector<std::string_view> whole = pieces(text, '|');
  const auto has_dot = [](std::string_view one) { return one.find('.') != std::string_view::npos; };
  if (paths.empty() || whole.size() == 1 || !std::ranges::all_of(whole, has_dot)) return paths;
  for (auto one = whole.rbegin(); one != whole.rend(); ++one)
    paths.insert(paths.begin(), plain_word(*one));
  return paths;
}

std::vector<std::string> words_in(std::string_view text) {
  std::vector<std::string> words;
  for (const std::string_view word : pieces(text, '|')) words.push_back(plain_word(word));
  return words;
}

// How many steps the pattern has after those that the path matches; negative if it does not.
ptrdiff_t steps_beyond(std::string_view pattern, std::string_view path) {
  if (pattern.find('.') == std::string_view::npos && pattern != "*")
    return pattern == path ? 0 : -1;
  const std::vector<std::string_view> wanted = pieces(pattern, '.'), found = pieces(path, '.');
  for (size_t i = 0; i < found.size(); ++i)
    if (i == wanted.size() || (wanted[i] != "*" && wanted[i] != found[i])) return -1;
  return std::ssize(wanted) - std::ssize(found);
}

Result<MappingRule> rule_of(std::string_view entry) {
  const auto wrong = [&](const std::string& expected) {
    return input_error(fmt::format("expected {}, found {:.80?}", expected, entry));
  };
  const size_t sign = entry.find('=');
  if (sign == std::string_view::npos) return wrong("ROLE=FIELD, such as key=partition");
  const std::string_view head = trimmed(entry.substr(0, sign));
  if (head.starts_with(kStepPrefix)) {
    constexpr std::string_view kStepRoles[] = {"f", "key", "value", "ignore"};
    if (std::ranges::count(kStepRoles, head.substr(kStepPrefix.size())) == 0)
      return wrong(fmt::format("one of {} after \"step.\"", fmt::join(kStepRoles, ", ")));
    const Result<MappingRule> inner = rule_of(entry.substr(kStepPrefix.size()));
    if (!inner) return inner.error();
    return MappingRule{.role = FieldRole::kStep, .text = std::string(kStepPrefix) + inner->text};
  }
  const size_t limit = head.find('@');
  const auto* name = std::ranges::find(kRoleNames, trimmed(head.substr(0, limit)));
  if (name == kRoleNames.end())
    return wrong(fmt::format("one of {} before \"=\"", fmt::join(kRoleNames, ", ")));
  MappingRule rule{.role = static_cast<FieldRole>(name - kRoleNames.begin())};
  if (limit != std::string_view::npos) {
    rule.operations = words_in(head.substr(limit + 1));
    if ((!is_condition(rule.role) && rule.role != FieldRole::kOld) ||
        rule.role == FieldRole::kInvoke || std::ranges::count(rule.operations, "") > 0)
      return wrong(R"(old, ok, fail, info or absent before "@", and an operation after it)");
  }
  std::string_view path = trimmed(entry.substr(sign + 1));
  rule.text = fmt::format("{}={}", head, path);
  if (const size_t colon = path.find(':', 1); colon != std::string_view::npos) {
    if (is_condition(rule.role)) rule.words = words_in(path.substr(colon + 1));
    if (is_time(rule.role)) rule.unit = unit_named_in(path.substr(colon + 1));
    if (is_condition(rule.role) || rule.unit) path = path.substr(0, colon);
  }
  rule.paths = alternatives_in(path);
  if (rule.paths.empty())
    return wrong(fmt::format("a field, with at most {} alternatives, after \"=\"", kPathsMax));
  return rule;
}

Result<std::vector<MappingRule>> rules_of(std::string_view text, const std::string& source) {
  if (text.size() > kMappingBytesMax)
    return input_error(fmt::format("{}: expected a mapping of at most {} bytes, found {}", source,
                                   kMappingBytesMax, text.size()));
  const Result<std::string> decoded = as_utf8(text);
  if (!decoded) return input_error(source + ": " + decoded.error().message);
  text = *decoded;
  std::vector<MappingRule> rules;
  const std::vector<std::string_view> lines =
      pieces(text, text.find('\n') == std::string_view::npos ? '\r' : '\n');
  for (size_t line = 0; line < lines.size(); ++line) {
    const std::string_view content = lines[line].substr(0, lines[line].find(" #"));
    for (const std::string_view entry : pieces(content, ',')) {
      if (entry.empty() || content.starts_with('#')) continue;
      Result<MappingRule> rule = rule_of(entry);
      if (!rule)
        return input_error(fmt::format("{}{}: {}", source,
                                       lines.size() > 1 ? fmt::format(":{}", line + 1) : "",
                                       rule.error().message));
      rules.push_back(std::move(*rule));
    }
  }
  return rules;
}

}  // namespace

std::string_view to_string(FieldRole role) { return kRoleNames[static_cast<size_t>(role)]; }

std::string plain_word(std::string_view text) {
  if (text.starts_with(':')) text.remove_prefix(1);
  std::string word(text);
  for (char& c : word) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return word;
}

Value in_plain_words(const Value& value) {
  return value.is_string() ? Value(plain_word(value.as_text())) : value;
}

bool mentions(Symbol field, std::span<const std::string_view> words) {
  const std::string name = plain_word(field.text());
  return std::ranges::any_of(
      words, [&](std::string_view word) { return name.find(word) != std::string::npos; });
}

bool is_set(const Value& value) {
  if (value.is_string()) return !value.as_symbol().empty();
  return !value.is_null() && value != Value(false) && value != Value(0);
}

std::optional<size_t> MappingRule::alternative_for(std::string_view path) const {
  std::string word = plain_word(path);
  if (!is_given) std::erase_if(word, [](char c) { return c == '_' || c == '-' || c == ' '; });
  if (!is_given && (role == FieldRole::kCall || role == FieldRole::kReturn)) {
    word.resize(std::min(word.find('('), word.size()));
    for (const std::string_view ending : {"ns", "us", "ms", "ts", "at", "time"})
      if (word.ends_with(ending)) word.resize(word.size() - ending.size());
  }
  for (size_t i = 0; i < paths.size(); ++i)
    if (steps_beyond(paths[i], word) == 0) return i;
  return std::nullopt;
}

bool MappingRule::applies_to(const Value& operation) const {
  if (operations.empty()) return true;
  const std::string own =
      operation.is_string() ? plain_word(operation.as_text()) : operation.to_json();
  // A witness and Assay's advice use the model's names.
  return std::ranges::any_of(operations, [&](const std::string& name) {
    return name == own || (name == "read" && (own == "get" || own == "r")) ||
           (name == "write" && (own == "put" || own == "set" || own == "w"));
  });
}

bool MappingRule::leads_into(std::string_view path) const {
  const std::string word = plain_word(path);
  return std::ranges::any_of(paths,
                             [&](const std::string& one) { return steps_beyond(one, word) > 0; });
}

bool is_pattern(std::string_view word) { return word.find('*') != std::string_view::npos; }

bool pattern_covers(const char* pattern, const char* word) {
  return is_pattern(pattern) && ::fnmatch(pattern, word, 0) == 0;
}

const char* MappingRule::word_for(const Value& value) const {
  if (words.empty()) return is_set(value) ? "*" : nullptr;
  const std::string word =
      value.is_string() ? plain_word(value.as_text()) : value.normalized().to_json();
  // Go leaves out a flag that is false. For an outcome that would turn other operations into
  // failures.
  const bool may_be_omitted =
      value.is_null() && (role == FieldRole::kInvoke || role == FieldRole::kAbsent);
  const char* pattern = nullptr;
  for (const std::string& named : words) {
    if (named == word || (may_be_omitted && named == "false")) return named.c_str();
    if (is_set(value) && pattern_covers(named.c_str(), word.c_str())) pattern = named.c_str();
  }
  return pattern;
}

Result<RecordMapping> RecordMapping::parse(std::string_view text, const std::string& source) {
  static const std::vector<MappingRule> usual = *rules_of(kBuiltInMapping, "");
  Result<std::vector<MappingRule>> given = rules_of(text, source);
  if (!given) return given.error();
  RecordMapping mapping;
  mapping.rules_ = std::move(*given);
  for (MappingRule& rule : mapping.rules_) {
    rule.is_given = true;
    mapping.given_.set(static_cast<size_t>(rule.role));
  }
  for (const MappingRule& rule : usual)
    if (!mapping.gives(rule.role)) mapping.rules_.push_back(rule);
  return mapping;
}

const RecordMapping& RecordMapping::built_in() {
  static const RecordMapping mapping = *parse("");
  return mapping;
}

RecordMapping RecordMapping::of_steps() const {
  std::string entries;
  for (const MappingRule& rule : rules_)
    if (rule.role == FieldRole::kStep) entries += rule.text.substr(kStepPrefix.size()) + ",";
  return *parse(entries);
}

const MappingRule* RecordMapping::rule_for(std::string_view path) const {
  const auto found = std::ranges::find_if(rules_, [&](const MappingRule& rule) {
    return !is_condition(rule.role) && rule.role != FieldRole::kRecords && rule.matches(path);
  });
  return found == rules_.end() ? nullptr : &*found;
}

FieldRole RecordMapping::role_of(std::string_view path) const {
  const MappingRule* rule = rule_for(path);
  return rule == nullptr ? FieldRole::kNone : rule->role;
}

bool RecordMapping::leads_into(std::string_view path) const {
  return std::ranges::any_of(
      rules_, [&](const MappingRule& rule) { return rule.is_given && rule.leads_into(path); });
}

}  // namespace assay
