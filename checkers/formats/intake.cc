#include "checkers/formats/intake.h"

#include <algorithm>
#include <cmath>

#include "checkers/base/formatting.h"
#include "checkers/formats/claim_audit.h"
#include "checkers/formats/history_io_fields.h"
#include "checkers/formats/history_readers.h"
#include "checkers/formats/record_fields.h"
#include "checkers/formats/value_fields.h"
#include "checkers/history/header_member.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/time_order.h"
#include "checkers/history/txn_steps.h"
#include "checkers/history/unfinished.h"

namespace assay {
namespace {

constexpr size_t kHeldLinesMax = 256;

bool occurs_twice(std::string_view word, std::string_view text) {
  return text.find(word) != text.rfind(word);
}

// Seconds, unless the number is too large for that: then it counts smaller units since 1970.
int64_t unit_of_fractional_time(int64_t whole) {
  int64_t unit = seconds(1).count;
  while (unit > 1 && whole > INT64_MAX / unit / 2) unit /= 1000;
  return unit;
}

void write_jepsen_conventions(HistoryHeader& header) {
  header.present = true;
  header.raw = *parse_value(R"({"format":"assay-history","version":1,"time_unit":"ns",)"
                            R"("origin":"jepsen","failed_cas":"ignore"})");
}

// Jepsen's conventions go into the header's line only where they can change a verdict, so that
// `assay convert` keeps them and otherwise adds nothing.
void apply_jepsen_conventions(History& history) {
  HistoryHeader& header = history.mutable_header();
  header.origin = HistoryOrigin::kJepsen;
  header.failed_cas_observes = false;
  bool matters = false;
  for (size_t id = 0; id < history.size() && !matters; ++id) {
    const Operation op = history[id];
    matters = op.f() == f::add || (op.f() == f::cas && op.type() == OpType::kFail);
  }
  if (matters) write_jepsen_conventions(header);
}

}  // namespace

Intake::Intake(const std::string& name, const ReadOptions& options, HistoryOrigin origin)
    : options_(options),
      origin_(origin),
      collector_(name, options),
      keys_(collector_, options.independent),
      fields_(options) {
  if (options.order == EventOrder::kTime) collector_.allow_decreasing_times();
  if (!is_for_program()) return;
  collector_.assume_header(marked({}));
  keys_.announce_guess();
  audit_.ignore_values();
}

const RecordMapping& Intake::mapping() const { return fields_.fields().mapping(); }

HistoryHeader Intake::marked(HistoryHeader header) const {
  if (is_for_program()) set_header_member(header, kReadForProgram, true);
  return header;
}

void Intake::trust_spelling() {
  trusted_ = true;
  time_unit_ns_ = 1;
  keys_.set_asked(false);
}

Result<void> Intake::set_header(const Value& object, const JsonColumns& columns,
                                const PlaceOfColumn& place) {
  if (has_content_) return collector_.error(place(1), "expected an operation, found a header");
  if (mapping().is_given())
    return collector_.error(place(1),
                            "expected another tool's records for --map, found Assay's header");
  HistoryHeader header;
  if (const auto wrong = read_header(object, columns, header))
    return collector_.error(place(wrong->column), wrong->message());
  collector_.set_header(marked(std::move(header)));
  for (std::string& warning : audit_claims(object)) collector_.warn(std::move(warning));
  has_content_ = true;
  trust_spelling();
  return {};
}

Result<void> Intake::add_record(const Value& record, const JsonColumns& columns,
                                const PlaceOfColumn& place) {
  if (is_header(record) && (!mapping().is_given() || record["format"] == Value("assay-history")))
    return set_header(record, columns, place);
  lines_.clear();
  const auto wrong = trusted_ ? read_op(record, columns, lines_.emplace_back().op)
                              : fields_.read(record, columns, lines_);
  if (wrong) return collector_.error(place(wrong->column), wrong->message());
  return add_lines(place(1));
}

void ScannedRecord::scan(LineScanner& scanner, std::string_view text, Form wanted) {
  const bool is_taken = wanted == Form::kLine
                            ? scanner.scan(text, op, &steps)
                            : wanted == Form::kMembers && scanner.scan_members(text, members);
  form = is_taken ? wanted : Form::kNone;
  if (form == Form::kLine) spelling = {scanner.had_value(), scanner.had_numeric_key()};
}

ScannedRecord::Form Intake::usual_form() const {
  using enum ScannedRecord::Form;
  if (options_.library_only) return kNone;
  return shape_ == Shape::kOperations || (mapping().is_given() && has_content_) ? kMembers : kLine;
}

std::optional<Result<void>> Intake::add_scanned(ScannedRecord& record, Place place) {
  if (record.form == ScannedRecord::Form::kNone || record.form != usual_form()) return std::nullopt;
  if (record.form == ScannedRecord::Form::kLine) {
    if (!respell(record.op)) return std::nullopt;
    return record.steps.steps.empty() ? add(record.op, record.spelling, place)
                                      : add_steps(record, place);
  }
  return fields_.read_usual(record.members, lines_) ? std::optional(add_lines(place))
                                                    : std::nullopt;
}

// Building a Value would take most of a transaction's time. It is needed only for the first one,
// and where the line may be held back or become another operation.
Result<void> Intake::add_steps(ScannedRecord& record, Place place) {
  Op& op = record.op;
  const bool is_transaction = op.process.is_client() && options_.renames.empty() &&
                              (op.f == f::txn || (trusted_ && is_multi_step(op.f)));
  const bool is_passed_at_once = origin_ == HistoryOrigin::kAssay && keys_.is_transparent() &&
                                 held_.empty() && (time_unit_ns_ != 0 || op.time.count < 0);
  if (!is_transaction || !is_passed_at_once || !std::exchange(has_audited_steps_, true)) {
    std::string bytes;
    pack_flat_steps(record.steps, bytes);
    op.value = unpack_steps(bytes.data());
    return add(op, record.spelling, place);
  }
  steps_ = &record.steps;
  record.spelling.has_value = false;  // or the audit would take it for a null that is spelt out
  Result<void> added = add(op, record.spelling, place);
  steps_ = nullptr;
  return added;
}

std::optional<Result<void>> Intake::add_usual(std::string_view text, Place place) {
  scanned_.scan(scanner_, text, usual_form());
  return add_scanned(scanned_, place);
}

Result<void> Intake::add_lines(Place place) {
  if (lines_.size() == 1) return add(lines_[0].op, lines_[0].spelling, place);
  if (auto same = expect_shape(Shape::kOperations, place); !same) return same;
  shape_ = Shape::kLines;  // of the two halves
  auto added = add(lines_[0].op, lines_[0].spelling, place);
  if (added) added = add(lines_[1].op, lines_[1].spelling, place);
  shape_ = Shape::kOperations;
  return added;
}

Result<void> Intake::expect_shape(Shape shape, Place place) {
  if (shape_ == Shape::kUndecided && shape == Shape::kOperations)
    collector_.allow_decreasing_times();
  if (shape_ == Shape::kUndecided) shape_ = shape;
  if (shape_ == shape) return {};
  return collector_.error(place, shape == Shape::kLines
                                     ? "expected call and return times, as in the records before, "
                                       "found an invocation or a completion"
                                     : "expected an invocation or a completion, as in the records "
                                       "before, found call and return times");
}

Result<void> Intake::add(Op& op, const LineSpelling& spelling, Place place) {
  has_content_ = true;
  if (!trusted_ && op.process.is_client()) {
    if (shape_ != Shape::kLines)
      if (auto same = expect_shape(Shape::kLines, place); !same) return same;
    if (origin_ == HistoryOrigin::kJepsen && !elle_.lacks_invocations() &&
        side_steps_.takes(op, place))
      return {};
    if (const auto wrong = elle_.complete(op, spelling.has_process))
      return collector_.error(place, *wrong);
    if (op.f != f::txn && !is_for_program()) name_transaction(op);
    if (const auto wrong = audit_.note(op, spelling, place)) return collector_.error(place, *wrong);
    if (elle_.lacks_invocations()) {
      Op invocation = ElleForms::invocation_of(op);
      if (auto added = hold_or_pass(invocation, spelling, place); !added) return added;
    }
  }
  if (trusted_) op.f = renamed_by(options_, op.f);
  return hold_or_pass(op, spelling, place);
}

Result<void> Intake::hold_or_pass(Op& op, const LineSpelling& spelling, Place place) {
  if (time_unit_ns_ != 0 || (op.time.count < 0 && held_.empty()))
    return pass(op, spelling.time_fraction, place);
  if (spelling.time_fraction > 0) time_unit_ns_ = unit_of_fractional_time(op.time.count);
  held_.push_back({{std::move(op), spelling}, place});
  return time_unit_ns_ != 0 || held_.size() == kHeldLinesMax ? release_held() : Result<void>();
}

// Jepsen's tests give transactions various names, such as `read` for one whose steps all read.
void Intake::name_transaction(Op& op) {
  if (op.type == OpType::kInvoke) {
    if (!is_list_of_steps(op.value)) return;
    renamed_[op.process.id] = op.f;
  } else {
    const auto open = renamed_.empty() ? renamed_.end() : renamed_.find(op.process.id);
    if (open == renamed_.end() || open->second != op.f) return;
    renamed_.erase(open);
  }
  op.f = f::txn;
}

Result<void> Intake::release_held() {
  time_unit_ns_ = std::max<int64_t>(time_unit_ns_, 1);
  for (HeldLine& held : std::exchange(held_, {})) {
    auto passed = pass(held.line.op, held.line.spelling.time_fraction, held.place);
    if (!passed) return passed;
  }
  return {};
}

Result<void> Intake::pass(Op& op, double time_fraction, Place place) {
  if (time_unit_ns_ > 1 && op.time.count >= 0) {
    if (op.time.count >= INT64_MAX / time_unit_ns_ - 1)
      return collector_.error(place, fmt::format("expected a time in the unit of the lines before, "
                                                 "found {}",
                                                 op.time.count));
    op.time = op.time * time_unit_ns_ +
              Nanos{std::llround(time_fraction * static_cast<double>(time_unit_ns_))};
  }
  number(op);
  if (steps_ != nullptr) {
    const bool is_supplied = op.type == OpType::kInvoke && elle_.lacks_invocations();
    return collector_.add(op, place, is_supplied ? elle_.invocation_of(*steps_) : *steps_);
  }
  return keys_.is_transparent() ? collector_.add(op, place) : keys_.add(std::move(op), place);
}

void Intake::number(Op& op) {
  if (options_.order == EventOrder::kTime) {
    op.index = -1;
  } else if (last_index_ && (options_.renumbers || elle_.lacks_invocations())) {
    op.index =
        *last_index_ < 0 ? -1 : std::max(op.index, std::min(*last_index_, INT64_MAX - 1) + 1);
  }
  last_index_ = op.index;
}

void Intake::ended_early(std::string cause, bool is_truncated) {
  unfinished_ = std::move(cause);
  is_truncated_ = is_truncated;
}

void Intake::describe_ending(HistoryHeader& header) const {
  if (!header.present && (is_truncated_ || !unfinished_.empty())) write_jepsen_conventions(header);
  if (!unfinished_.empty()) set_header_member(header, kUnfinished, unfinished_);
  if (is_truncated_ || (collector_.is_torn() && header.workload.empty()))
    set_header_member(header, kTruncated, true);
}

// A flag may well be missing from a file, but any other field is misspelt.
Result<void> Intake::check_mapping(Place end) {
  if (const auto misread = fields_.fields().misread_alternative())
    return collector_.error({1, 1}, *misread);
  for (const MappingRule& rule : fields_.fields().unmatched_rules()) {
    if (rule.role < FieldRole::kInvoke && rule.role != FieldRole::kError &&
        rule.role != FieldRole::kOld)
      return collector_.error(
          {1, 1},
          fmt::format("expected the field of --map {:?} in some record, found none", rule.text));
    collector_.warn(fmt::format("no record has the field of --map {:?}", rule.text));
  }
  if (const auto doubt = fields_.condition_audit().doubt(fields_.fields().mapping()))
    return collector_.error(end, *doubt);
  if (const MappingRule* rule = fields_.rule_against_all_reads())
    return collector_.error(end,
                            fmt::format("expected a read to check, found that --map {:.80?} leaves "
                                        "none; limit it to other operations, as in {}@cas=...",
                                        rule->text, to_string(rule->role)));
  if (shape_ != Shape::kOperations || fields_.has_return_field()) return {};
  return collector_.error(end, R"(expected a field "return" or "end" in some record, found none)" +
                                   fields_.fields().advice());
}

Result<History> Intake::finish(const Result<void>& read, Place end, const char* expected) {
  // An error in a held line comes before the reader's.
  if (auto released = release_held(); !released) return released.error();
  if (!read) return read.error();
  if (auto passed = keys_.finish(); !passed) return passed.error();
  if (auto fits = has_content_ ? check_mapping(end) : Result<void>(); !fits) return fits.error();
  if (const auto problem = audit_.finish())
    return collector_.error(problem->place, problem->message);
  if (const auto& write = audit_.write_without_value())
    collector_.warn(fmt::format(
        "line {} has no value, so it writes null; Go's omitempty leaves out 0 and \"\" too",
        write->place.line));
  if (std::string legend = fields_.process_legend(); !legend.empty())
    collector_.warn(std::move(legend));
  if (auto skipped = side_steps_.finish(collector_); !skipped) return skipped.error();
  Result<History> history =
      has_content_ || unfinished_.empty() ? collector_.finish(end, expected) : History();
  if (!history) return history;
  const bool sorts = shape_ == Shape::kOperations || options_.order == EventOrder::kTime;
  if (origin_ == HistoryOrigin::kJepsen && !trusted_ && shape_ != Shape::kOperations)
    apply_jepsen_conventions(*history);
  if (fields_.fields().has_nested_fields() && is_porcupine_kv(*history))
    assume_empty_strings(*history);
  elle_.describe(history->mutable_header());
  describe_ending(history->mutable_header());
  history->mutable_header() = marked(history->header());
  if (!trusted_) {
    ReadingNotes notes{.unused = audit_.unused(), .pairs = keys_.guess()};
    fields_.describe(notes);
    history->mutable_header().reading = std::make_shared<ReadingNotes>(std::move(notes));
  }
  if (is_for_program() && !trusted_) history = with_values_from_other_fields(std::move(*history));
  if (!history) return history;
  if (time_unit_ns_ > 1 || fields_.has_timestamps() ||
      (is_for_program() && shape_ == Shape::kOperations))
    history = starting_at_zero(*history);
  if (!sorts) return history;
  const size_t warnings = history->warnings().size();  // sorting warns only of overlaps
  history = sorted_by_time(std::move(*history));
  if (history && !trusted_ && history->warnings().size() > warnings)
    history->header().reading->splits_sessions = true;
  return history;
}

// Under Assay's header, every record has a process, and values nest.
bool Intake::is_damaged(std::string_view unfinished_record) const {
  return trusted_ ? occurs_twice("\"process\"", unfinished_record)
                  : holds_second_record(unfinished_record);
}

bool holds_second_record(std::string_view text) {
  return occurs_twice("\"process\"", text) || occurs_twice("\"f\"", text) ||
         occurs_twice("\"value\"", text);
}

}  // namespace assay
