#include "checkers/formats/field_audit.h"

#include <algorithm>
#include <span>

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

bool mentions(Symbol field, std::span<const std::string_view> words) {
  const std::string name = plain_word(field.text());
  return std::ranges::any_of(
      words, [&](std::string_view word) { return name.find(word) != std::string::npos; });
}

bool needs_argument(Symbol f) {
  static const Symbol kPut("put"), kSet("set");
  return f == f::write || f == kPut || f == kSet || f == f::append || f == f::add;
}

std::string missing_value(const Op& op, Symbol found) {
  return fmt::format(
      R"(expected "value" in this {} of {}, found {})",
      op.type == OpType::kInvoke ? "invocation" : "completion", Value(op.f).to_json(),
      found.empty() ? "none; write null as \"value\":null"
                    : fmt::format("{:?}; if it holds the value, give --map {:?}", found.text(),
                                  fmt::format("value=value|{}", found.text())));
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
    for (const auto& [name, value] : op.extra.as_object())
      if (!value.is_null() && seen_extras_.insert(name).second &&
          std::ranges::count(kCheckedExtras, name.text()) == 0)
        unused_.push_back(name);
    if (auto wrong = spelling.is_assumed_ok ? note_outcome(op) : std::nullopt) return wrong;
  }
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
  Symbol other;  // the last one, because recorders write who, what and when first
  if (op.extra.is_object())
    for (const auto& [name, value] : op.extra.as_object())
      if (!value.is_null() || other.empty()) other = name;
  if (spells_out_null_ && values.any && !other.empty()) return missing_value(op, other);
  // Assay's own writer leaves null out, and numbers its lines.
  // Until something is written, a read without a value is what one would expect.
  const bool is_odd = &values == &writes_ || writes_.any || !other.empty();
  const bool is_like_ours = op.index >= 0 && (&values == &reads_ || other.empty());
  if (!values.first_without && !is_like_ours && is_odd)
    values.first_without = Problem{place, missing_value(op, other)};
  return std::nullopt;
}

std::optional<std::string> FieldAudit::note_outcome(const Op& op) {
  for (const auto& [name, value] : op.extra.as_object()) {
    const bool is_off = value == Value(false);
    const bool varies =
        value.is_bool() && first_flags_.try_emplace(name, value).first->second != value;
    const bool says_failure = is_set(value) && mentions(name, kFailureWords);
    if (!varies && !says_failure && !(is_off && mentions(name, kSuccessWords))) continue;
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
  if (!writes_.any && writes_.first_without) return writes_.first_without;
  if (!reads_.any && reads_.first_without) return reads_.first_without;
  if (has_only_nulls_ && writes_.any && reads_.first)
    return Problem{*writes_.first,
                   "expected a value in some operation, found only empty or null ones"};
  return std::nullopt;
}

}  // namespace assay
