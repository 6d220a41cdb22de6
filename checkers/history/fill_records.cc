#include "checkers/history/fill_records.h"

#include <algorithm>
#include <span>

#include "checkers/history/line_fields.h"

namespace assay {
namespace {

// In the order of the enumerators.
constexpr std::string_view kCopyKinds[] = {"keys", "view", "restore"};
constexpr std::string_view kCopyFlaws[] = {
    "none",  "unwritten", "stale",     "lost",       "outdated", "torn",   "failed",
    "stuck", "unserved",  "undecided", "undeclared", "empty",    "refused"};

template <class Record>
std::vector<Record> timed_lines(const History& history, std::string_view name) {
  std::vector<Record> records;
  for (const auto& [line, position] : history.observations())
    if (line.f.text() == name)
      records.emplace_back(read_json_as<Record>(line.value)).time = line.time;
  return records;
}

}  // namespace

std::string_view to_string(CopyKind kind) { return kCopyKinds[static_cast<size_t>(kind)]; }
std::string_view to_string(CopyFlaw flaw) { return kCopyFlaws[static_cast<size_t>(flaw)]; }

void fields(JsonFields& f, FillSize& x) {
  using enum FieldPresence;
  f(kAlways, "keys", x.keys);
  f(kAlways, "bytes", x.bytes);
  f(kAlways, "loaded", x.loaded);
  f(kAlways, "stalled", x.stalled);
  f(kAlways, "load_error", x.load_error);
  f(kAlways, "backups", x.backups);
}

void fields(JsonFields& f, FillError& x) {
  using enum FieldPresence;
  f(kAlways, "f", x.f);
  f(kAlways, "node", x.node);
  f(kAlways, "key", x.key);
  f(kAlways, "class", x.error_class);
  f(kAlways, "text", x.text);
}

static void fields(JsonFields& f, KeyMismatch& x) {
  using enum FieldPresence;
  f(kAlways, "key", x.key);
  f(kAlways, "found", x.found);
  f(kAlways, "expected", x.expected);
  f(kAlways, "text", x.text);
}

static void fields(JsonFields& f, CopyStep& x) {
  f(FieldPresence::kAlways, "time", x.time);
  f(FieldPresence::kAlways, "text", x.text);
}

void fields(JsonFields& f, CopyCheck& x) {
  using enum FieldPresence;
  f(kAlways, "kind", x.kind, "", named_form<CopyKind>(kCopyKinds, CopyKind::kKeys));
  f(kAlways, "name", x.name);
  f(kAlways, "flaw", x.flaw, "", named_form<CopyFlaw>(kCopyFlaws, CopyFlaw::kUndecided));
  f(kAlways, "text", x.text);
  f(kAlways, "since", x.since, "", RangeForm{0, INT64_MAX});
  f(kAlways, "mismatches", x.mismatches);
  f(kIfSet, "in_list", x.in_list);
  f(kIfSet, "returned", x.is_returned);
  f(kIfSet, "steps", x.steps);
}

Value to_value(const FillSize& size) { return PlainForm().write(size); }
Value to_value(const FillError& error) { return PlainForm().write(error); }
Value to_value(const CopyCheck& check) { return PlainForm().write(check); }

std::optional<FillSize> fill_size(const History& history) {
  std::optional<FillSize> size;
  for (const auto& [line, position] : history.observations())
    if (line.f.text() == kFillLine) size = read_json_as<FillSize>(line.value);
  return size;
}

std::vector<FillError> fill_errors(const History& history) {
  return timed_lines<FillError>(history, kFillErrorLine);
}

std::vector<CopyCheck> copy_checks(const History& history) {
  std::vector<CopyCheck> checks = timed_lines<CopyCheck>(history, kCopyLine);
  for (CopyCheck& check : checks) check.since = std::min(check.since, check.time);
  return checks;
}

}  // namespace assay
