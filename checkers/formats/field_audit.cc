#include "checkers/formats/field_audit.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/formats/record_mapping.h"

namespace assay {
namespace {

// Extras that a checker reads.
constexpr std::string_view kCheckedExtras[] = {
    "call",      "call_effect", "deleted", "fence", "final?",
    "gives_up",  "guards",      "intent",  "phase", "revisions",
    "served_by", "sets",        "session", "stale", "seek-to-beginning?"};
// A write that such a field marks may have had no effect. Taking any rare field for that would
// refuse most files with a note.
constexpr std::string_view kFailureWords[] = {"err",  "exc",   "fail",  "abort",  "timeout",
                                              "code", "timed", "fault", "reason", "reject"};
constexpr std::string_view kSuccessWords[] = {"swap", "succe", "appl", "commit", "ack", "done"};
// The beginnings of values that tell of a failure, whatever their field is called.
constexpr std::string_view kFailures[] = {"abort",  "cancel",  "conflict", "error",
                                          "fail",   "refus",   "reject",   "rollb",
                                          "rolled", "timeout", "timed",    "unknown"};

bool tells_of_failure(Symbol name, const Value& value) {
  if (is_set(value) && mentions(name, kFailureWords)) return true;
  if (value == Value(false)) return mentions(name, kSuccessWords);
  const std::string word = value.is_string() ? plain_word(value.as_text()) : "";
  constexpr std::string_view kPhrases[] = {"timed out", "deadline", "not found", "unavailable"};
  return (value.is_string() && mentions(value.as_symbol(), kPhrases)) ||
         std::ranges::any_of(kFailures,
                             [&](std::string_view start) { return word.starts_with(start); });
}

// It may hold the outcome if it changes.
bool is_flag_or_status(Symbol name, const Value& value) {
  const std::string word = plain_word(name.text());
  return value.is_bool() || word.ends_with("state") || word.ends_with("status") ||
         (value.is_int() && is_named_like_code(name));
}

// The last one, because recorders write who, what and when first, unless another's name tells.
void find_value_field(const Value& fields, const std::string& prefix, ValueField& best) {
  constexpr std::string_view kValueWords[] = {"val", "data"};
  using enum ValueField::Sign;
  if (!fields.is_object()) return;
  for (const auto& [name, value] : fields.as_object()) {
    const bool is_empty = value.is_null() || value == Value::object({});
    const auto sign = is_empty ? kEmpty : mentions(name, kValueWords) ? kNamed : kFilled;
    const std::string path = prefix + std::string(name.text());
    if (sign >= best.sign && (prefix.empty() || sign == kNamed)) best = {path, sign};
    find_value_field(value, path + ".", best);
  }
}

std::string missing_value(const Op& op) {
  return fmt::format(R"(expected "value" in this {} of {}, found none)",
                     op.type == OpType::kInvoke ? "invocation" : "completion",
                     Value(op.f).to_json());
}

std::string value_advice(const std::string& input, const std::string& output) {
  if (input.empty() && output.empty()) return R"(; write null as "value":null)";
  std::string entries = input == output ? "value=" + input
                        : input.empty() ? "output=" + output
                                        : "input=" + input;
  if (input != output && !input.empty() && !output.empty()) entries += ",output=" + output;
  return fmt::format("; if another field holds it, start from --map {:.200?}", entries);
}

}  // namespace

bool needs_argument(Symbol f) {
  static const Symbol kPut("put"), kSet("set");
  return f == f::write || f == kPut || f == kSet || f == f::append || f == f::add;
}

bool is_named_like_code(Symbol field) {
  constexpr std::string_view kEndings[] = {"code", "status", "http", "grpc"};
  const std::string name = plain_word(field.text());
  return name == "rc" ||
         std::ranges::any_of(kEndings, [&](std::string_view end) { return name.ends_with(end); });
}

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
    for (const auto& [name, value] : op.extra.as_object())
      if (!value.is_null() && seen_extras_.insert(name).second &&
          std::ranges::count(kCheckedExtras, name.text()) == 0)
        unused_.push_back(name);
    if (auto wrong = spelling.is_assumed_ok ? note_outcome(op) : std::nullopt) return wrong;
  }
  if (op.f == f::txn && audits_values_ && op.value.is_array() &&
      std::ranges::any_of(op.value.as_array(), &Value::is_object))
    return fmt::format("expected steps such as [\"r\", key, value], found {:.100}; {}",
                       op.value.to_json(), kStepAdvice);
  if (op.type == OpType::kOk && is_read_name(op.f))
    return note_value(op, spelling.has_value, place, reads_);
  if (op.type != OpType::kInvoke) return std::nullopt;
  if (needs_argument(op.f))
    if (auto wrong = note_value(op, spelling.has_value, place, writes_)) return wrong;
  return key_types_.note(op, spelling.numeric_key);
}

std::optional<std::string> FieldAudit::note_value(const Op& op, bool has_value, Place place,
                                                  Values& values) {
  if (!audits_values_) return std::nullopt;
  if (!values.first) values.first = place;
  values.any = values.any || has_value;
  if (!op.value.is_null()) return std::nullopt;
  if (has_value) return std::nullopt;
  ValueField other;
  find_value_field(op.extra, "", other);
  const bool is_write = &values == &writes_, has_other = !other.path.empty();
  if (spells_out_null_ && values.any && has_other)
    return missing_value(op) +
           (is_write ? value_advice(other.path, "") : value_advice("", other.path));
  if (other.sign > values.other.sign) values.other = other;
  // Assay's own writer leaves null out, and numbers its lines.
  // Until something is written, a read without a value is what one would expect.
  const bool is_odd = is_write || writes_.any || has_other;
  const bool is_like_ours = op.index >= 0 && (!is_write || !has_other);
  if (!values.first_without && !is_like_ours && is_odd)
    values.first_without = Problem{place, missing_value(op)};
  return std::nullopt;
}

std::optional<std::string> FieldAudit::note_outcome(const Op& op) {
  for (const auto& [name, value] : op.extra.as_object()) {
    const bool varies = is_flag_or_status(name, value) &&
                        first_flags_.try_emplace(name, value).first->second != value;
    if (!varies && !tells_of_failure(name, value)) continue;
    return fmt::format(
        R"x(expected "ok", "fail" (had no effect) or "info" (may have had one) )x"
        R"(as "type", found only {0:?}, which may hold the outcome; give --map one of )"
        "info={1}:WORD, fail={1}:WORD, absent={1}:WORD (a read found no key), "
        "output={1} (a cas succeeded) and ignore={1}",
        name.text(), name.text());
  }
  return std::nullopt;
}

std::optional<FieldAudit::Problem> FieldAudit::finish() const {
  const auto other = [](const Values& values) { return values.any ? "" : values.other.path; };
  for (const Values* values : {&writes_, &reads_})
    if (!values->any && values->first_without)
      return Problem{values->first_without->place,
                     values->first_without->message + value_advice(other(writes_), other(reads_))};
  if (has_only_nulls_ && writes_.any && reads_.first)
    return Problem{*writes_.first,
                   "expected a value in some operation, found only empty or null ones"};
  return std::nullopt;
}

}  // namespace assay
