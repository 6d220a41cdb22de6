#include "checkers/history/formats/field_audit.h"

#include <algorithm>
#include <cmath>
#include <span>

#include "checkers/history/formats/timestamp.h"
#include "checkers/history/formatting.h"

namespace assay {
namespace {

constexpr std::string_view kValueNames[] = {"v",   "val",   "result", "res",  "ret",      "output",
                                            "out", "input", "arg",    "args", "argument", "retval"};
constexpr std::string_view kKeyNames[] = {"k",    "register", "reg",      "object", "obj",
                                          "path", "keyname",  "key_name", "key_id"};
constexpr std::string_view kTimeNames[] = {"t", "ts", "when", "clock", "date", "nanos", "millis"};
constexpr std::string_view kFailureWords[] = {"err",  "exc",   "fail",  "abort",  "timeout",
                                              "code", "timed", "fault", "reason", "reject"};
constexpr std::string_view kSuccessWords[] = {"swap", "succe", "appl", "commit", "ack", "done"};

std::string in_lower_case(Symbol field) {
  std::string name(field.text());
  for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return name;
}

bool mentions(Symbol field, std::span<const std::string_view> words) {
  const std::string name = in_lower_case(field);
  return std::ranges::any_of(
      words, [&](std::string_view word) { return name.find(word) != std::string::npos; });
}

bool names_a_time(Symbol field) {
  const std::string name = in_lower_case(field);
  return std::ranges::find(kTimeNames, name) != std::end(kTimeNames) || name.starts_with("ts_") ||
         (name.find("time") != std::string::npos && name.find("timeout") == std::string::npos);
}

bool is_earlier(const Value& a, const Value& b) {
  if (a.is_int() && b.is_int()) return a.as_int() < b.as_int();
  if (a.is_string() && b.is_string())
    return parse_timestamp(a.as_text()) < parse_timestamp(b.as_text());
  const auto number = [](const Value& v) {
    return v.is_int() ? static_cast<double>(v.as_int()) : v.is_double() ? v.as_double() : NAN;
  };
  return number(a) < number(b);
}

bool differs_by_one_letter(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty() && a.front() == b.front()) a.remove_prefix(1), b.remove_prefix(1);
  while (!a.empty() && !b.empty() && a.back() == b.back()) a.remove_suffix(1), b.remove_suffix(1);
  return a.size() <= 1 && b.size() <= 1;
}

bool resembles(Symbol field, std::string_view ours, std::span<const std::string_view> synonyms) {
  const std::string name = in_lower_case(field);
  return differs_by_one_letter(name, ours) || std::ranges::find(synonyms, name) != synonyms.end();
}

bool needs_argument(Symbol f) {
  static const Symbol kPut("put"), kSet("set");
  return f == f::write || f == kPut || f == kSet || f == f::append || f == f::add;
}

std::string missing_value(const Op& op, Symbol found) {
  return fmt::format(R"(expected "value" in this {} of {}, found {})",
                     op.type == OpType::kInvoke ? "invocation" : "completion",
                     Value(op.f).to_json(),
                     found.empty() ? "none; write null as \"value\":null"
                                   : Value(found).to_json() + "; rename it if it holds the value");
}

}  // namespace

bool is_read_name(Symbol f) {
  static const Symbol kGet("get"), kShort("r");
  return f == f::read || f == kGet || f == kShort;
}

std::optional<std::string> KeyTypes::note(const Op& op, bool numeric) {
  if (op.type != OpType::kInvoke || op.key.empty()) return std::nullopt;
  const std::string_view key = op.key.text();
  if (key[0] != '-' && (key[0] < '0' || key[0] > '9')) return std::nullopt;
  if (numeric_.try_emplace(op.key, numeric).first->second == numeric) return std::nullopt;
  return fmt::format("expected keys of one type, found both the number {} and the string {}", key,
                     Value(op.key).to_json());
}

std::optional<std::string> FieldAudit::note(const Op& op, const LineSpelling& spelling,
                                            Place place) {
  has_only_nulls_ = has_only_nulls_ && op.value.is_null();
  spells_out_null_ = spells_out_null_ || (spelling.has_value && op.value.is_null());
  if (op.extra.is_object()) {
    if (auto wrong = op.time.count < 0 ? note_time(op) : std::nullopt) return wrong;
    if (auto wrong = spelling.is_assumed_ok ? note_outcome(op) : std::nullopt) return wrong;
  }
  if (op.type == OpType::kOk && is_read_name(op.f))
    return note_value(op, spelling.has_value, place, reads_);
  if (op.type != OpType::kInvoke) return std::nullopt;
  if (needs_argument(op.f))
    if (auto wrong = note_value(op, spelling.has_value, place, writes_)) return wrong;
  if (!op.key.empty()) return key_types_.note(op, spelling.numeric_key);
  return op.extra.is_object() ? note_key(op) : std::nullopt;
}

std::optional<std::string> FieldAudit::note_value(const Op& op, bool has_value, Place place,
                                                  Values& values) {
  if (!audits_values_) return std::nullopt;
  if (!values.first) values.first = place;
  values.any = values.any || has_value;
  if (!op.value.is_null()) return std::nullopt;
  Symbol other;
  if (op.extra.is_object()) {
    for (const auto& [name, value] : op.extra.as_object()) {
      if (!value.is_null() && resembles(name, "value", kValueNames)) return missing_value(op, name);
      other = name;
    }
  }
  if (has_value) return std::nullopt;
  if (spells_out_null_ && values.any && !other.empty()) return missing_value(op, other);
  // Assay's own writer leaves null out, and numbers its lines.
  // Until something is written, a read without a value is what one would expect.
  const bool is_odd = &values == &writes_ || writes_.any || !other.empty();
  if (!values.first_without && op.index < 0 && is_odd)
    values.first_without = Problem{place, missing_value(op, other)};
  return std::nullopt;
}

std::optional<std::string> FieldAudit::note_key(const Op& op) {
  for (const auto& [name, value] : op.extra.as_object()) {
    if (!resembles(name, "key", kKeyNames)) continue;
    if (first_keys_.try_emplace(name, value).first->second == value) continue;
    return fmt::format(
        R"(expected "key", found {} with several values; rename it if it is the key)",
        Value(name).to_json());
  }
  return std::nullopt;
}

std::optional<std::string> FieldAudit::note_time(const Op& op) {
  for (const auto& [name, value] : op.extra.as_object()) {
    if (value.is_null() || !names_a_time(name)) continue;
    if (!is_earlier(value, std::exchange(last_times_[name], value))) continue;
    return fmt::format(R"(expected "time", found {}, which contradicts the order of the lines; )"
                       "rename it if it is the time, or else remove it",
                       Value(name).to_json());
  }
  return std::nullopt;
}

std::optional<std::string> FieldAudit::note_outcome(const Op& op) {
  for (const auto& [name, value] : op.extra.as_object()) {
    const bool is_off = value == Value(false);
    const bool is_set = !value.is_null() && !is_off && value != Value("") && value != Value(0);
    const bool varies =
        value.is_bool() && first_flags_.try_emplace(name, value).first->second != value;
    if (varies || (is_set && mentions(name, kFailureWords)) ||
        (is_off && mentions(name, kSuccessWords)))
      return fmt::format(R"x(expected "ok", "fail" (had no effect) or "info" (may have had one) )x"
                         R"(as "type", found only {}, which seems to hold the outcome)",
                         Value(name).to_json());
  }
  return std::nullopt;
}

std::optional<FieldAudit::Problem> FieldAudit::finish() const {
  if (!writes_.any && writes_.first_without) return writes_.first_without;
  if (!reads_.any && reads_.first_without) return reads_.first_without;
  if (has_only_nulls_ && writes_.any && reads_.first)
    return Problem{*writes_.first,
                   "expected a value in some operation, found only empty or null ones"};
  return std::nullopt;
}

}  // namespace assay
