#include "checkers/formats/foreign_fields.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "checkers/base/formatting.h"
#include "checkers/base/large_integer.h"
#include "checkers/formats/edn_op.h"
#include "checkers/formats/elle_forms.h"
#include "checkers/formats/history_io_fields.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/formats/time_units.h"
#include "checkers/formats/timestamp.h"
#include "checkers/history/failed_cas.h"
#include "checkers/history/time_order.h"

namespace assay {
namespace {

Value* member_named(Value::Object& members, std::string_view name) {
  for (auto& [field, value] : members)
    if (field.text() == name) return &value;
  return nullptr;
}

// "Key" and ":key" become "key", unless the record has that field too.
void respell_fields(Value::Object& members) {
  for (auto& member : members) {
    if (is_op_field(member.first)) continue;
    const Symbol plain(plain_word(member.first.text()));
    const bool side_field = member.first.text().starts_with(':') && plain.text() != "process" &&
                            member_named(members, "process") != nullptr;  // see edn_op.h
    if (is_op_field(plain) && !side_field && member_named(members, plain.text()) == nullptr)
      member.first = plain;
  }
}

std::string field_names(const Value::Object& members) {
  std::vector<std::string> names;
  for (size_t i = 0; i < std::min<size_t>(members.size(), 8); ++i)
    names.push_back(Value(members[i].first.text().substr(0, 30)).to_json());
  return names.empty() ? "no field" : fmt::format("the fields {}", fmt::join(names, ", "));
}

// What programs write for a call that never returned; the text is Go's zero time.
bool means_never(const Value& time) {
  return time == Value(-1) || time == Value(INT64_MAX) ||
         (time.is_string() && time.as_text().starts_with("0001-01-01"));
}

bool has_result_of_its_own(const Value& f) {
  return f.is_string() && (is_read_name(f.as_symbol()) || f == Value("generate") ||
                           f == Value("dequeue") || f == Value("drain"));
}

bool is_count(const Value& number) { return number.is_int() && number.as_int() >= 0; }

std::optional<Value> first_of(const Value* first, const Value* second) {
  if (first == nullptr) first = second;
  return first == nullptr ? std::nullopt : std::optional(*first);
}

// Null unless both are numbers.
Value sum_of(const Value& time, const Value& duration) {
  if (int64_t sum = 0; time.is_int() && duration.is_int())
    return __builtin_add_overflow(time.as_int(), duration.as_int(), &sum) ? Value() : Value(sum);
  const auto number = [](const Value& v) {
    return v.is_int() ? static_cast<double>(v.as_int()) : v.is_double() ? v.as_double() : NAN;
  };
  const double sum = number(time) + number(duration);
  return std::isfinite(sum) ? Value(sum) : Value();
}

bool names_mismatch(const Value& word) {
  return word.is_string() && is_set(word) && tells_of_mismatch(word.as_text());
}

// An error without a class would make every failed cas a mismatch.
Value with_class(const Value& error) {
  const auto mismatch = [](const Value& word) {
    if (is_mismatch_error(plain_word(word.as_text()))) return in_plain_words(word);
    return Value::object({{Symbol("class"), "mismatch"}, {Symbol("text"), word}});
  };
  if (names_mismatch(error)) return mismatch(error);
  if (!error.is_object() || !error["class"].is_null() || !error["type"].is_null()) return error;
  for (const auto& [name, word] : error.as_object())
    if (names_mismatch(word)) return mismatch(word);
  return error.to_json();
}

// The number at the end of "client-3"; -1 if there is none.
int64_t final_number(std::string_view name) {
  const std::string_view digits = name.substr(name.find_last_not_of("0123456789") + 1);
  int64_t number = -1;
  if (digits.size() <= 6) std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return number;
}

}  // namespace

bool is_known_field(std::string_view name) {
  return RecordMapping::built_in().role_of(name) != FieldRole::kNone ||
         is_op_field(Symbol(plain_word(name)));
}

ForeignFields::ForeignFields(const ReadOptions& options)
    : options_(options),
      record_(*RecordMapping::parse(options.mapping), options.read_for),
      step_fields_(record_.mapping(), options) {}

Symbol renamed_by(const ReadOptions& options, Symbol f) {
  for (const auto& [from, to] : options.renames)
    if (plain_word(std::string_view(from)) == plain_word(f.text())) return Symbol(to);
  return f;
}

std::optional<JsonError> ForeignFields::read(const Value& record, const JsonColumns& columns,
                                             std::vector<ForeignLine>& lines) {
  return record.is_object() ? read_members(record.as_object(), columns, lines)
                            : read_op(record, columns, lines.emplace_back().op);
}

bool ForeignFields::read_usual(const Value::Object& members, std::vector<ForeignLine>& lines) {
  lines.clear();
  return !read_members(members, {}, lines);
}

std::optional<JsonError> ForeignFields::read_members(const Value::Object& members,
                                                     const JsonColumns& columns,
                                                     std::vector<ForeignLine>& lines) {
  using enum FieldRole;
  record_.sort(members);
  if (auto wrong = convert_steps()) return wrong;
  const bool has_type = record_.find(kType) != nullptr;
  // A line of our own may have a field "start".
  const bool is_line =
      has_type && (outcome_named(record_[kType]) == OpType::kInvoke ||
                   (record_.find(kReturn) == nullptr && record_.find(kDuration) == nullptr &&
                    plain_word(record_.path_of(kType)) == "type"));
  const RecordMapping& mapping = record_.mapping();
  if (!mapping.gives(kInvoke) &&
      (mapping.gives(kCall) || (record_.find(kCall) != nullptr && !is_line)))
    return read_whole(columns, lines);
  if (mapping.is_given()) return read_event(columns, lines.emplace_back());
  Value::Object line = members;
  respell_fields(line);
  if (member_named(line, "type") == nullptr && member_named(line, "process") == nullptr)
    return JsonError{1, R"("process" and "type", or "call" and "return")",
                     field_names(members) + record_.advice()};
  if (Value* f = member_named(line, "f");
      f != nullptr && renamed_by(options_, key_named(*f)) != key_named(*f))
    *f = renamed_by(options_, key_named(*f));
  std::optional<JsonError> wrong = read_line(std::move(line), columns, lines.emplace_back());
  if (!wrong) return wrong;
  // Any entry makes the other usual names count for single events too.
  for (const FieldRole role : {kProcess, kName, kType})
    if (const std::string_view path = record_.path_of(role);
        !path.empty() && plain_word(path) != to_string(role))
      return JsonError{wrong->column, wrong->expected,
                       wrong->found + record_.advice(fmt::format("{}={}", to_string(role), path))};
  if (!record_.rest().empty() && !record_.has_side_fields())
    wrong->found += record_.advice("ROLE=FIELD");
  return wrong;
}

std::optional<JsonError> ForeignFields::convert_steps() {
  if (!record_.mapping().gives(FieldRole::kStep)) return std::nullopt;
  Value* steps = converted_steps_.data();
  for (const FieldRole role : {FieldRole::kValue, FieldRole::kInput, FieldRole::kOutput}) {
    if (record_.find(role) == nullptr) continue;
    *steps = record_[role];
    if (auto wrong = step_fields_.convert(*steps)) return wrong;
    record_.replace(role, *steps++);
  }
  return std::nullopt;
}

std::optional<JsonError> ForeignFields::read_whole(const JsonColumns& columns,
                                                   std::vector<ForeignLine>& lines) {
  using enum FieldRole;
  Call call;
  if (auto wrong = take_call(call)) return wrong;
  if (record_.surplus()) return record_.surplus();
  // Go leaves out a time of 0. An earlier call only allows more orders.
  static const Value kZero(0);
  Value called = record_.find(kCall) != nullptr ? record_[kCall] : kZero;
  if (called.is_null()) return JsonError{1, "a call time", "none"};
  has_return_field_ =
      has_return_field_ || record_.find(kReturn) != nullptr || record_.find(kDuration) != nullptr;
  Value returned = record_[kReturn];
  if (auto wrong = take_times(called, returned)) return wrong;
  if (means_never(returned)) {
    // Porcupine passes the output of such a call to the model like any other.
    const bool returns_last = options_.read_for == ReadFor::kProgramWithWholeCalls &&
                              returned == Value(INT64_MAX) && !record_[kOutput].is_null();
    returned = returns_last ? Value(kReturnsLast.count) : Value();
  }
  Answer answer;
  lines.resize(lines.size() + 2);
  if (auto wrong = take_outcome(call, !returned.is_null(), answer, lines.back().spelling))
    return wrong;
  if (answer.type == OpType::kInfo && returned == kZero) returned = {};  // Go's unset integer
  if (returned.is_null() && answer.type != OpType::kInfo)
    return JsonError{1, "a return time", has_return_field_ ? "none" : "none" + record_.advice()};
  if (auto wrong = take_result(call, answer)) return wrong;
  record_.use({kTime, kId});
  if (auto wrong = make_line(call, {.value = call.argument}, called, columns, lines.end()[-2]))
    return wrong;
  return make_line(call, answer, returned, columns, lines.back());
}

// A call and its return are of one clock, so the unit of either is that of both. A duration may
// have another.
std::optional<JsonError> ForeignFields::take_times(Value& called, Value& returned) {
  using enum FieldRole;
  std::optional<Nanos> unit =
      record_.unit_of(kCall) ? record_.unit_of(kCall) : record_.unit_of(kReturn);
  if (auto wrong = convert_time(called, unit)) return wrong;
  if (!returned.is_null())
    return convert_time(returned, record_.unit_of(kReturn) ? record_.unit_of(kReturn) : unit);
  Value duration = record_[kDuration];
  if (duration.is_null()) return std::nullopt;
  if (const auto own = record_.unit_of(kDuration)) {
    if (LineSpelling ignored; called.is_string() && parse_timestamp(called.as_text())) {
      read_time(called, ignored);
    } else if (!unit && record_.find(kCall) != nullptr) {
      return JsonError{1,
                       fmt::format("a unit for {:.60?}, because {:.60?} has one",
                                   record_.path_of(kCall), record_.path_of(kDuration)),
                       fmt::format("none; add --map call={:.60}:UNIT, with ns, us, ms or s",
                                   record_.path_of(kCall))};
    }
    unit = own;
  }
  if (auto wrong = convert_time(duration, unit)) return wrong;
  returned = sum_of(called, duration);
  if (!returned.is_null()) return std::nullopt;
  return JsonError{1, "numbers as the call time and the duration", record_[kDuration].to_json()};
}

std::optional<JsonError> ForeignFields::convert_time(Value& time, std::optional<Nanos> unit) {
  constexpr int64_t kThreeYears = 100'000'000'000'000'000;  // a later time is a date
  if (!unit || time.is_null() || means_never(time)) return std::nullopt;
  const Value converted = in_nanoseconds(time, *unit);
  if (converted.is_null())
    return JsonError{
        1, fmt::format("a time that counts units of {}, as its field says", format_duration(*unit)),
        time.to_json() + "; give another as in --map call=FIELD:ns"};
  time = converted;
  has_timestamps_ |= time.is_int() && time.as_int() > kThreeYears;
  return std::nullopt;
}

// A return may leave out all that its call has said.
std::optional<JsonError> ForeignFields::read_event(const JsonColumns& columns, ForeignLine& line) {
  using enum FieldRole;
  const Value process = in_plain_words(record_[kProcess]);
  const bool is_client = process != Value("nemesis") && process != Value("observer");
  const Value& id = record_[record_.find(kId) != nullptr ? kId : kProcess];
  const std::string pair = id.normalized().to_json();
  const auto open = open_calls_.find(pair);
  const bool invokes = RecordConditions(record_, record_[kName]).holding(kInvoke) != nullptr ||
                       outcome_named(record_[kType]) == OpType::kInvoke;
  Value time = record_[kTime];
  if (auto wrong = convert_time(time, record_.unit_of(kTime))) return wrong;
  if (is_client && !invokes && !has_invocations_ && has_steps()) {
    Call call;  // Elle's transactions need no invocations
    Answer answer;
    record_.use({kCall, kReturn, kDuration});
    if (auto wrong = take_call(call)) return wrong;
    if (auto wrong = take_outcome(call, true, answer, line.spelling)) return wrong;
    if (auto wrong = take_result(call, answer)) return wrong;
    line.spelling.has_process = record_.find(kProcess) != nullptr;
    return make_line(call, answer, time, columns, line);
  }
  has_invocations_ |= is_client && invokes;
  if (id.is_null() || (is_client && !invokes && open == open_calls_.end()))
    return JsonError{
        1, "a call time, or an earlier call with the same id or process",
        "neither" +
            record_.advice(id.is_null() && record_.mapping().gives(kInvoke) ? "id=FIELD" : "")};
  if (is_client && invokes && open != open_calls_.end())
    return JsonError{1, fmt::format("the return of {:.60}", pair),
                     "another call" + record_.advice("id=FIELD")};
  if (record_.has_nested_fields() && record_.surplus()) return record_.surplus();
  record_.use({kCall, kReturn, kDuration});
  Call call;
  if (!is_client || invokes) {
    if (auto wrong = take_call(call)) return wrong;
    Answer event{.value = call.name.has_result
                              ? first_of(record_.find(kInput), record_.find(kValue))
                              : call.argument};
    if (!is_client) {
      event.type =
          invokes ? OpType::kInvoke : outcome_named(record_[kType]).value_or(OpType::kInfo);
      return make_line(call, event, time, columns, line);
    }
    // A client that has given up on a call goes on as another process.
    if (busy_processes_.contains(call.process.to_json()))
      call.process =
          fmt::format("{}, call {}", key_named(call.process).text(), key_named(id).text());
    if (auto wrong = make_line(call, event, time, columns, line)) return wrong;
    busy_processes_.insert(call.process.to_json());
    open_calls_.emplace(pair, std::move(call));
    return std::nullopt;
  }
  call = open->second;
  // The history refuses a return that contradicts its call.
  if (is_set(record_[kName]) && call.conditional_write.is_null())
    call.name = name_of(record_[kName]);
  if (is_set(record_[kKey])) call.key = record_[kKey];
  Answer answer;
  if (auto wrong = take_outcome(call, true, answer, line.spelling)) return wrong;
  if (!is_known_operation(key_named(call.name.f)) && !call.name.has_result) {
    answer.value = first_of(record_.find(kOutput), record_.find(kValue));
  } else if (auto wrong = take_result(call, answer)) {
    return wrong;
  }
  if (auto wrong = make_line(call, answer, time, columns, line)) return wrong;
  busy_processes_.erase(call.process.to_json());
  open_calls_.erase(open);
  return std::nullopt;
}

bool ForeignFields::has_steps() const {
  return !is_for_program() && (looks_like_steps(record_[FieldRole::kValue]) ||
                               looks_like_steps(record_[FieldRole::kOutput]));
}

std::optional<JsonError> ForeignFields::take_call(Call& call) {
  using enum FieldRole;
  static const Value kNameless("call"), kCas(f::cas);
  // Without a process of its own, an operation is in no other one's session.
  call.process = record_.find(kProcess) != nullptr ? record_[kProcess] : Value(calls_);
  lacks_process_ |= record_.find(kProcess) == nullptr;
  ++calls_;
  if (record_[kName].is_object() && !is_for_program())
    return JsonError{
        1, R"(the operation's name as "f")",
        "an object" + record_.advice(fmt::format("f={0}.*,key={0}.*.FIELD,value={0}.*.FIELD",
                                                 record_.path_of(kName)))};
  if (!record_[kName].is_null()) {
    call.name = name_of(record_[kName]);
  } else if (has_steps()) {
    call.name.f = f::txn;
  } else if (is_for_program() &&
             (record_[kInput].is_object() || record_.path_of(kInput) == "Input")) {
    call.name.f = kNameless;  // a structure can say which operation it is
  } else if (const Value& list = record_[kValue];
             list.is_array() && !list.as_array().empty() && list.as_array()[0].is_object()) {
    return JsonError{
        1, R"(the operation's name as "f", or a transaction's steps)",
        fmt::format("{:.100}; if that is a step, {}", list.as_array()[0].to_json(), kStepAdvice)};
  } else {
    return JsonError{1, R"(the operation's name as "f")", "none" + record_.advice()};
  }
  call.key = record_[kKey];
  call.argument =
      first_of(record_.find(kInput), call.name.has_result ? nullptr : record_.find(kValue));
  if (!record_.mapping().gives(kOld)) return std::nullopt;
  if (is_set(record_[kOld]) && needs_argument(key_named(call.name.f))) {
    const MappingRule& rule = *record_.mapping().rule_for(record_.path_of(kOld));
    if (rule.operations.empty())
      return JsonError{
          1,
          fmt::format("--map old@{0}={1} (it is a cas where that is set) or old@cas={1}",
                      key_named(call.name.f).text(), record_.path_of(kOld)),
          fmt::format("{:.80?} and a value to compare in a {}", rule.text,
                      key_named(call.name.f).text())};
    if (rule.applies_to(call.name.f)) call.conditional_write = std::exchange(call.name, {kCas}).f;
  }
  if (call.name.f == kCas)
    call.argument = Value::pair(record_[kOld], call.argument.value_or(Value()));
  return std::nullopt;
}

ForeignFields::Name ForeignFields::name_of(const Value& f) {
  for (const auto& [spelled, name] : names_)
    if (spelled == f && spelled.is_int() == f.is_int()) return name;
  const Symbol other = renamed_by(options_, key_named(f));
  Name name{other != key_named(f) || is_for_program() ? Value(other) : f};
  if (!is_for_program()) name.f = in_plain_words(name.f);
  if (name.f.is_string()) name.f = operation_name(name.f.as_symbol());
  name.has_result = !is_for_program() && has_result_of_its_own(name.f);
  if (names_.size() < 32) names_.emplace_back(f, name);
  return name;
}

std::optional<JsonError> ForeignFields::take_outcome(const Call& call, bool has_returned,
                                                     Answer& answer, LineSpelling& spelling) {
  using enum FieldRole;
  const RecordMapping& mapping = record_.mapping();
  const Value& word = record_[kType];
  std::optional<OpType> type = word.is_null() ? std::nullopt : outcome_named(word);
  // One field may tell a call from a return, and nothing else.
  if (!type && mapping.gives(kInvoke) && in_plain_words(word) == Value("return"))
    type = OpType::kOk;
  record_.also_name(call.conditional_write);
  const RecordConditions conditions(record_, call.name.f);
  const bool can_find_nothing = has_returned && (call.name.has_result || is_for_program());
  if (const TestedField* decided = conditions.deciding(can_find_nothing)) {
    const FieldRole said = decided->rule->role;
    // A call that timed out has false flags and empty results too.
    if (type != OpType::kInfo || (decided->value != nullptr && is_set(*decided->value)))
      type = said == kFail ? OpType::kFail : said == kInfo ? OpType::kInfo : OpType::kOk;
    if (call.name.has_result && type != OpType::kOk) discarding_rule_ = decided->rule;
    if (type == OpType::kFail && call.name.f == Value(f::cas))
      conditions.note_cas_failure(*decided, failure_words_);
  } else if (const TestedField* other = conditions.unnamed_word(can_find_nothing);
             other != nullptr && !type && has_returned) {
    return JsonError{
        1,
        fmt::format(
            R"x({}"ok", "fail" (had no effect) or "info" (may have had one) for each word in {:.60?})x",
            can_find_nothing ? R"("absent" (found no key), )" : "", other->path),
        fmt::format("{:.60} in a {}", other->value->to_json(), key_named(call.name.f).text()) +
            record_.advice(
                fmt::format("OUTCOME={}:{}", other->path, key_named(*other->value).text()))};
  }
  if (!type && word.is_null() && !has_returned) type = OpType::kInfo;
  if (!type && word.is_null() && !is_set(record_[kError]) && !conditions.gives(kOk)) {
    if (auto wrong = return_words_.note(record_, call.name.f)) return wrong;
    type = OpType::kOk;
    spelling.is_assumed_ok = assumes_outcomes_ = true;
  }
  if (type && type != OpType::kInvoke) {
    answer.type = *type;
    if (call.name.f.is_string()) condition_audit_.note(record_, call.name.f.as_symbol(), *type);
    keeps_a_read_ |= call.name.has_result && type == OpType::kOk;
    if (type != OpType::kOk && call.name.has_result)
      failure_answers_.note_read(record_, call.name.f, call.key, *type);
    if (type != OpType::kOk && !call.name.has_result)
      failure_answers_.note_change(record_, call.name.f, call.key, *type);
    return std::nullopt;
  }
  const FieldRole telling = word.is_null() ? kError : kType;
  const std::string_view path = record_.path_of(telling);
  const std::string advice = word == Value(false)
                                 ? record_.advice(fmt::format("info={}:false", path))
                                 : outcome_advice(record_, path.empty() ? "FIELD" : path);
  return JsonError{
      1,
      fmt::format(R"x("ok", "fail" (had no effect) or "info" (may have had one) as {:?})x",
                  word.is_null() ? "type" : path),
      (!word.is_null() ? word.to_json()
       : path.empty()  ? "none"
                       : "only an error") +
          advice};
}

// "value" stands for what has no field of its own.
std::optional<JsonError> ForeignFields::take_result(const Call& call, Answer& answer) {
  using enum FieldRole;
  static const Value kTxn(f::txn), kCas(f::cas), kAcquire("acquire"), kEmpty(""), kFalse(false),
      kDelete(f::delete_), kDel("del");
  const Value *output = record_.find(kOutput), *value = record_.find(kValue);
  const Value& f = call.name.f;
  const TestedField* absent = RecordConditions(record_, f).holding(kAbsent);
  const bool is_absent = absent != nullptr;
  if (is_for_program() || f == kTxn) {
    answer.value = is_absent && is_for_program() ? Value() : first_of(output, value);
    if (!answer.value && !is_for_program()) answer.value = call.argument;
    return std::nullopt;
  }
  if (call.name.has_result) {
    if (output != nullptr && output->is_null() && value != nullptr) output = value;
    answer.value = is_absent ? Value() : first_of(output, value);
    if (output == nullptr || value == nullptr || *output == *value || !is_set(*value) ||
        outcome_named(*output) != OpType::kOk)
      return std::nullopt;
    return JsonError{1, "one result of a read",
                     fmt::format("{} and {:.60}", output->to_json(), value->to_json()) +
                         record_.advice(fmt::format("type={}", record_.path_of(kOutput)))};
  }
  answer.value = call.argument;
  if (is_absent && absent->value != nullptr && answer.type == OpType::kOk &&
      (f == kDelete || f == kDel))
    return JsonError{1, fmt::format("--map {:.80?} to hold only for reads", absent->rule->text),
                     "a delete, whose answer no built-in model checks; to ignore it, name the "
                     "reads as in absent@get=..."};
  if (record_.has_false_output() && output != nullptr && !is_set(*output)) output = &kFalse;
  if (answer.type == OpType::kOk && output != &kFalse &&
      (f == kCas || f == kAcquire || needs_argument(key_named(f))))
    condition_audit_.note_result(record_, f.as_symbol());
  if (answer.type != OpType::kOk || output == nullptr || output->is_null() || *output == kEmpty ||
      (*output == Value(0) && f != kCas && f != kAcquire))
    return std::nullopt;
  const Value said = in_plain_words(*output);
  if (said == Value(false) && (f == kCas || f == kAcquire)) {
    answer.type = OpType::kFail;
  } else if (outcome_named(said) != OpType::kOk &&
             said != in_plain_words(call.argument.value_or(Value()))) {
    return JsonError{
        1, fmt::format("null, true or \"ok\" as the result of {}", f.to_json()),
        said.to_json() + record_.advice(fmt::format("type={}", record_.path_of(kOutput)))};
  }
  return std::nullopt;
}

std::optional<JsonError> ForeignFields::make_line(const Call& call, const Answer& answer,
                                                  const Value& time, const JsonColumns& columns,
                                                  ForeignLine& line) {
  const Value& error = record_[FieldRole::kError];
  const bool has_error = answer.type != OpType::kInvoke && is_set(error);
  // Most lines need nothing of what read_line() does, and this is several times as fast.
  const bool has_plain_key = call.key.is_null() || call.key.is_int() ||
                             (call.key.is_string() && !is_large_integer(call.key));
  if (!options_.library_only && !has_error && !record_.has_side_fields() && is_count(time) &&
      is_count(call.process) && has_plain_key && call.name.f.is_string() && is_set(call.name.f)) {
    Op& op = line.op;
    op.time = {time.as_int()};
    op.process = {process_number(call.process).as_int()};
    op.type = answer.type;
    op.f = call.name.f.as_symbol();
    if (!call.key.is_null()) op.key = key_named(call.key);
    if (answer.value) op.value = *answer.value;
    if (!record_.rest().empty()) op.extra = Value::object(record_.rest());
    line.spelling.has_value = answer.value.has_value();
    line.spelling.numeric_key = call.key.is_int();
    return std::nullopt;
  }
  Value::Object members = record_.rest();
  members.insert(members.end(), {{Symbol("process"), call.process},
                                 {Symbol("type"), to_string(answer.type)},
                                 {Symbol("f"), call.name.f},
                                 {Symbol("key"), call.key},
                                 {Symbol("time"), time}});
  if (answer.value) members.emplace_back(Symbol("value"), *answer.value);
  if (has_error) members.emplace_back(Symbol("error"), with_class(error));
  std::optional<JsonError> wrong = read_line(std::move(members), columns, line);
  if (wrong && call.name.f.is_int())
    wrong->found += "; name numbered operations as in --rename 0=get,1=put";
  return wrong;
}

std::optional<JsonError> ForeignFields::read_line(Value::Object members, const JsonColumns& columns,
                                                  ForeignLine& line) {
  line.spelling.has_value = member_named(members, "value") != nullptr;
  // Elle's transactions need neither an f nor a process.
  const auto supply = [&](std::string_view name, const Value& fallback, bool& is_omitted) {
    Value* field = member_named(members, name);
    if (field != nullptr && !field->is_null()) return false;
    const Value* value = member_named(members, "value");
    is_omitted = is_omitted || (value != nullptr && looks_like_steps(*value));
    if (!is_omitted) return false;
    (field != nullptr ? *field : members.emplace_back(Symbol(name), Value()).second) = fallback;
    return true;
  };
  supply("f", f::txn, omits_f_);
  line.spelling.has_process = !supply("process", 0, omits_process_);
  for (auto& [field, value] : members) {
    const std::string_view name = field.text();
    if (value.is_null()) continue;
    // A data frame saves a column of integers with a gap as 1.0, 2.0, ...
    if (value.is_double() && name != "value" && is_op_field(field)) value = value.normalized();
    if (name == "index" && value.is_int() && value.as_int() < 0) {
      value = {};  // a recorder has left it unset
    } else if (name == "type") {
      if (const Value word = in_plain_words(value); word == Value("invoke") ||
                                                    word == Value("ok") || word == Value("fail") ||
                                                    word == Value("info"))
        value = word;
    } else if (name == "f" && value.is_string()) {
      value = operation_name(value.as_symbol());
    } else if (name == "process") {
      value = process_number(value);
    } else if (name == "error" && !(value.is_object() && value["class"].is_string())) {
      value = edn_error_of(value);
    } else if ((name == "node" || name == "key") &&
               (!value.is_string() || is_large_integer(value))) {
      if (name == "key") line.spelling.numeric_key = true;
      value = value.normalized().to_json();
    } else if (name == "time" && !read_time(value, line.spelling)) {
      return JsonError{columns.of("", "time"), "a number or an ISO 8601 timestamp as the time",
                       value.to_json()};
    }
  }
  return read_op(Value::object(std::move(members)), columns, line.op);
}

bool ForeignFields::read_time(Value& time, LineSpelling& spelling) {
  if (time.is_string()) {
    if (const std::optional<Nanos> stamp = parse_timestamp(time.as_text())) {
      time = stamp->count;
      has_timestamps_ = true;
      return true;
    }
    Value number;  // some writers quote 64-bit numbers
    if (parse_json(time.as_text(), number, nullptr) || !(number.is_int() || number.is_double()))
      return false;
    time = number;
  }
  if (time.is_double() && time.as_double() >= 0 && time.as_double() < 9e18) {
    double whole = 0;
    spelling.time_fraction = std::modf(time.as_double(), &whole);
    time = static_cast<int64_t>(whole);
  }
  return true;
}

bool ForeignFields::respell(Op& op) {
  if (record_.mapping().is_given()) return false;
  if (op.extra.is_object()) {
    bool has_call = false, has_return = false;
    for (const auto& member : op.extra.as_object()) {
      const std::string word = plain_word(member.first.text());
      if (word != member.first.text() && is_op_field(Symbol(word))) return false;
      has_call |= record_.role_of(member.first) == FieldRole::kCall;
      has_return |= record_.role_of(member.first) == FieldRole::kReturn;
    }
    if (op.type != OpType::kInvoke && has_call && has_return) return false;
  }
  op.f = operation_name(renamed_by(options_, op.f));
  if (!op.process.is_client()) return true;
  if (process_numbers_.empty()) {
    largest_plain_process_ = std::max(largest_plain_process_, op.process.id);
  } else {
    op.process.id = process_number(op.process.id).as_int();
  }
  return true;
}

Symbol ForeignFields::operation_name(Symbol f) {
  // The colon of a keyword is no part of its name.
  if (options_.read_for != ReadFor::kBuiltInModel)
    return f.text().starts_with(':') ? Symbol(f.text().substr(1)) : f;
  for (const auto& [spelled, name] : operation_names_)
    if (spelled == f) return name;
  const Symbol word(plain_word(f.text()));
  const Symbol name = is_known_operation(word) ? word : f;
  if (operation_names_.size() < 32) operation_names_.emplace_back(f, name);
  return name;
}

Value ForeignFields::process_number(const Value& process) {
  if (process.is_string() && !process.as_text().empty()) {
    Value word = in_plain_words(process);
    if (word == Value("nemesis") || word == Value("observer")) return word;
    return process_number(final_number(process.as_text()), Symbol(process.to_json()));
  }
  if (!process.is_int() || process.as_int() < 0) return process;
  if (process_numbers_.empty())
    largest_plain_process_ = std::max(largest_plain_process_, process.as_int());
  if (process.as_int() <= largest_plain_process_) return process;
  return process_number(process.as_int(), Symbol(process.to_json()));
}

int64_t ForeignFields::process_number(int64_t wanted, Symbol name) {
  const auto [known, fresh] = process_numbers_.try_emplace(name, wanted);
  if (!fresh) return known->second;
  if (wanted <= largest_plain_process_ || !assigned_.insert(wanted).second) {
    next_process_ = std::max(next_process_, std::min(largest_plain_process_, INT64_MAX / 2) + 1);
    while (!assigned_.insert(next_process_).second) ++next_process_;
    known->second = next_process_;
  }
  if (named_processes_.size() < 10) named_processes_.emplace_back(name, known->second);
  return known->second;
}

std::string ForeignFields::process_legend() const {
  std::vector<std::string> entries;
  bool renumbered = false;
  for (const auto& [name, number] : named_processes_) {
    entries.push_back(fmt::format("p{} is {}", number, name.text().substr(0, 60)));
    renumbered =
        renumbered || final_number(name.text().substr(0, name.text().rfind('"'))) != number;
  }
  if (!renumbered) return "";
  if (process_numbers_.size() > entries.size()) entries.emplace_back("and so on");
  return fmt::format("processes were numbered: {}", fmt::join(entries, ", "));
}

void ForeignFields::describe(ReadingNotes& notes) const {
  record_.describe(notes);
  notes.assumes_outcomes = assumes_outcomes_;
  notes.failure_words = failure_words_;
  failure_answers_.describe(notes.failure_words);
  notes.splits_sessions = lacks_process_ || omits_process_;
  for (const auto& [name, number] : process_numbers_) notes.process_names.emplace(number, name);
}

}  // namespace assay
