#include "checkers/history/formats/foreign_fields.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <span>

#include "checkers/history/formats/edn_op.h"
#include "checkers/history/formats/elle_forms.h"
#include "checkers/history/formats/history_io_fields.h"
#include "checkers/history/formats/timestamp.h"
#include "checkers/history/formatting.h"
#include "checkers/history/independent_keys.h"
#include "checkers/history/large_integer.h"
#include "checkers/history/time_order.h"

namespace assay {
namespace {

using Names = std::span<const std::string_view>;

constexpr std::string_view kOperationNames[] = {
    "read", "write",   "cas",     "delete", "get",    "put",      "set", "append", "add", "remove",
    "txn",  "acquire", "release", "lock",   "unlock", "transfer", "del", "r",      "w"};
// Fields of a whole operation, without "_", "-", spaces, a unit and the endings of times.
constexpr std::string_view kTimeEndings[] = {"ns", "us", "ms", "ts", "at", "time"};
constexpr std::string_view kCallNames[] = {"call",    "called", "start", "started",
                                           "invoked", "invoke", "begin"};
constexpr std::string_view kReturnNames[] = {"return",   "returned",  "end",    "ended",
                                             "complete", "completed", "finish", "finished"};
constexpr std::string_view kProcessNames[] = {"process", "client", "clientid", "thread"};
constexpr std::string_view kFunctionNames[] = {"f", "op", "operation"};
constexpr std::string_view kOutcomeNames[] = {"type", "status", "outcome", "ok", "success"};
constexpr std::string_view kArgumentNames[] = {"input", "argument"};
constexpr std::string_view kResultNames[] = {"output", "result"};

std::string plain_word(std::string_view text) {
  if (text.starts_with(':')) text.remove_prefix(1);
  std::string word(text);
  for (char& c : word) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return word;
}

Value plain_word(const Value& value) {
  return value.is_string() ? Value(plain_word(value.as_text())) : value;
}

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

bool is_named(std::string_view field, Names names) {
  std::string word = plain_word(field);
  std::erase_if(word, [](char c) { return c == '_' || c == '-' || c == ' '; });
  if (names.data() == kCallNames || names.data() == kReturnNames) {
    word.resize(std::min(word.find('('), word.size()));
    for (const std::string_view ending : kTimeEndings)
      if (word.ends_with(ending)) word.resize(word.size() - ending.size());
  }
  return std::ranges::find(names, word) != names.end();
}

auto find_field(auto& members, Names names) {
  return std::ranges::find_if(
      members, [&](const auto& member) { return is_named(member.first.text(), names); });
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

std::optional<Value> take_field(Value::Object& members, Names names) {
  const auto found = find_field(members, names);
  if (found == members.end()) return std::nullopt;
  Value value = std::move(found->second);
  members.erase(found);
  return value;
}

std::optional<Value> take_field(Value::Object& members, std::string_view name) {
  return take_field(members, Names(&name, 1));
}

bool is_whole_operation(Value::Object& members) {
  const Value* type = member_named(members, "type");
  if (type != nullptr && plain_word(*type) == Value("invoke")) return false;
  return find_field(members, kCallNames) != members.end() &&
         (type == nullptr || find_field(members, kReturnNames) != members.end());
}

bool has_nested_input(const Value::Object& members) {
  const auto input = find_field(members, kArgumentNames);
  if (input == members.end() || !input->second.is_object()) return false;
  const Value::Object& inside = input->second.as_object();
  return find_field(members, kFunctionNames) == members.end() &&
         find_field(inside, kFunctionNames) != inside.end();
}

// Porcupine's operations have the name, the key and the values inside Input and Output. Go also
// writes the fields that an operation does not use, with their zero values.
std::optional<JsonError> lift_nested(Value::Object& members) {
  const Value input = take_field(members, kArgumentNames).value_or(Value());
  const auto found = find_field(members, kResultNames);
  const Value output = found != members.end() && found->second.is_object()
                           ? take_field(members, kResultNames).value_or(Value())
                           : Value::object({});
  for (const bool is_input : {true, false}) {
    for (const auto& [field, value] : (is_input ? input : output).as_object()) {
      std::string name = plain_word(field.text());
      if (name == "value") {
        name = is_input ? "input" : "output";
      } else if (is_input ? name != "key" && !is_named(name, kFunctionNames)
                          : !is_named(name, kOutcomeNames)) {
        if (value.is_null() || value == Value("") || (is_input && value == Value(0))) continue;
        return JsonError{1,
                         is_input ? R"(only "Op", "Key" and "Value" in the input)"
                                  : R"(only "Value" and "Status" in the output)",
                         Value(field).to_json()};
      }
      if (member_named(members, name) != nullptr)
        return JsonError{1, "each field once", "a second " + Value(field).to_json()};
      members.emplace_back(Symbol(name), value);
    }
  }
  return std::nullopt;
}

bool has_only_plain_nested_fields(const Value::Object& members) {
  for (const Names names : {Names(kArgumentNames), Names(kResultNames)}) {
    const auto nested = find_field(members, names);
    if (nested == members.end() || !nested->second.is_object()) continue;
    for (const auto& [field, value] : nested->second.as_object()) {
      const std::string name = plain_word(field.text());
      if (name != "value" && name != "key" && name != "status" && !is_named(name, kFunctionNames))
        return false;
    }
  }
  return true;
}

// Copies the name and the key out of Input, which stays as it is.
void copy_name_and_key(Value::Object& members) {
  const Value input = find_field(members, kArgumentNames)->second;
  members.emplace_back(Symbol("f"), find_field(input.as_object(), kFunctionNames)->second);
  for (const auto& [field, value] : input.as_object())
    if (plain_word(field.text()) == "key" && member_named(members, "key") == nullptr)
      members.emplace_back(Symbol("key"), value);
}

bool has_result_of_its_own(const Value& f) {
  return f.is_string() && (is_read_name(f.as_symbol()) || f == Value("generate") ||
                           f == Value("dequeue") || f == Value("drain"));
}

// Splits a record with call and return times into the members of its two lines.
class WholeOperation {
 public:
  WholeOperation(Value::Object members, ReadFor reader)
      : rest_(std::move(members)), reader_(reader) {}

  // Without a process of its own, it gets `number`, so that it is in no other operation's session.
  std::optional<JsonError> split(int64_t number, Value::Object& invocation,
                                 Value::Object& completion) {
    const Value call = take_field(rest_, kCallNames).value_or(Value());
    Value returned = take_field(rest_, kReturnNames).value_or(Value());
    if (means_never(returned))
      returned = returns_last(returned) ? Value(kReturnsLast.count) : Value();
    const Value process = take_field(rest_, kProcessNames).value_or(number);
    const Value f = take_name();
    if (f.is_null()) return JsonError{1, R"(the operation's name as "f")", field_names(rest_)};
    std::erase_if(rest_, [](const auto& member) {
      return member.first.text() == "index" || member.first.text() == "time" ||
             (member.first.text() == "Metadata" && member.second.is_null());
    });
    if (call.is_null()) return JsonError{1, "a call time", "none"};
    const std::optional<Value> error = take_field(rest_, "error");
    if (auto wrong = take_outcome(returned, error.value_or(Value()))) return wrong;
    if (auto wrong = take_values(f)) return wrong;

    const auto line = [&](const Value& type, const Value& time, const std::optional<Value>& value) {
      Value::Object members = rest_;
      members.insert(members.end(), {{Symbol("process"), process},
                                     {Symbol("type"), type},
                                     {Symbol("f"), f},
                                     {Symbol("time"), time}});
      if (value) members.emplace_back(Symbol("value"), *value);
      return members;
    };
    if (auto left = leftover()) return left;
    invocation = line("invoke", call, argument_);
    completion = line(type_, returned, result_);
    if (error) completion.emplace_back(Symbol("error"), *error);
    return std::nullopt;
  }

  bool is_assumed_ok() const { return is_assumed_ok_; }

 private:
  // Porcupine passes the output of such a call to the model like any other.
  bool returns_last(const Value& time) const {
    const auto output = find_field(rest_, kResultNames);
    return reader_ == ReadFor::kProgramWithWholeCalls && time == Value(INT64_MAX) &&
           output != rest_.end() && !output->second.is_null();
  }

  Value take_name() {
    const Value name = take_field(rest_, kFunctionNames).value_or(Value());
    if (reader_ == ReadFor::kBuiltInModel) return plain_word(name);
    if (!name.is_null()) return key_named(name);
    // A structure can say which operation it is, and Porcupine's records have no field for that.
    const auto input = find_field(rest_, kArgumentNames);
    return input != rest_.end() && (input->second.is_object() || input->first.text() == "Input")
               ? "call"
               : name;
  }

  std::optional<JsonError> take_outcome(const Value& returned, const Value& error) {
    const auto field = find_field(rest_, kOutcomeNames);
    const Value name = field == rest_.end() ? Value("type") : Value(field->first);
    const Value outcome = plain_word(take_field(rest_, kOutcomeNames).value_or(Value()));
    const bool failed = !error.is_null() && error != Value("") && error != Value(false);
    if (outcome == Value("ok") || outcome == Value("success") || outcome == Value(true)) {
      type_ = "ok";
    } else if (outcome == Value("fail")) {
      type_ = "fail";
    } else if (outcome == Value("info") || outcome == Value("unknown") ||
               outcome == Value("timeout") || (outcome.is_null() && returned.is_null())) {
      type_ = "info";
    } else if (outcome.is_null() && !failed) {
      type_ = "ok";
      is_assumed_ok_ = true;
    } else {  // "error" or false does not say whether the operation may have happened
      return JsonError{
          1, R"("ok", "fail" (had no effect) or "info" (may have had one) as )" + name.to_json(),
          outcome.is_null() ? "only an error" : outcome.to_json()};
    }
    if (returned.is_null() && type_ != Value("info")) return JsonError{1, "a return time", "none"};
    return std::nullopt;
  }

  std::optional<JsonError> take_values(const Value& f) {
    const std::optional<Value> value = take_field(rest_, "value");
    argument_ = take_field(rest_, kArgumentNames);
    result_ = take_field(rest_, kResultNames);
    if (reader_ != ReadFor::kBuiltInModel) {  // "value" stands for what has no field of its own
      if (!argument_) argument_ = value;
      if (!result_) result_ = value;
      return std::nullopt;
    }
    if (has_result_of_its_own(f)) {
      if (!result_ || (result_->is_null() && value)) result_ = value;
      return std::nullopt;
    }
    if (!argument_) argument_ = value;
    if (f == Value("txn")) {
      if (!result_) result_ = argument_;
      return std::nullopt;
    }
    const Value said = plain_word(std::exchange(result_, argument_).value_or(Value()));
    if (type_ != Value("ok")) return std::nullopt;
    if (said == Value(false) && (f == Value("cas") || f == Value("acquire"))) {
      type_ = "fail";
    } else if (!said.is_null() && said != Value(true) && said != Value("ok") && said != Value("") &&
               said != plain_word(argument_.value_or(Value()))) {
      return JsonError{1, fmt::format("null, true or \"ok\" as the result of {}", f.to_json()),
                       said.to_json()};
    }
    return std::nullopt;
  }

  // A second field with the same meaning would be ignored.
  std::optional<JsonError> leftover() {
    static constexpr std::string_view kValue[] = {"value"};
    for (const Names names : {Names(kProcessNames), Names(kFunctionNames), Names(kOutcomeNames),
                              Names(kValue), Names(kCallNames), Names(kReturnNames)}) {
      if (const auto found = find_field(rest_, names); found != rest_.end())
        return JsonError{1, fmt::format("only one of the fields {}", fmt::join(names, ", ")),
                         "also " + Value(found->first).to_json()};
    }
    return std::nullopt;
  }

  Value::Object rest_;
  ReadFor reader_;
  Value type_;
  bool is_assumed_ok_ = false;
  std::optional<Value> argument_, result_;
};

// The number at the end of "client-3"; -1 if there is none.
int64_t final_number(std::string_view name) {
  const std::string_view digits = name.substr(name.find_last_not_of("0123456789") + 1);
  int64_t number = -1;
  if (digits.size() <= 6) std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return number;
}

}  // namespace

bool is_time_field(std::string_view name) {
  return plain_word(name) == "time" || is_named(name, kCallNames) || is_named(name, kReturnNames);
}

bool is_known_operation(Symbol name) {
  return std::ranges::count(kOperationNames, name.text()) > 0;
}

bool is_known_field(std::string_view name) {
  return is_op_field(Symbol(plain_word(name))) ||
         std::ranges::any_of(
             std::initializer_list<Names>{kCallNames, kReturnNames, kProcessNames, kFunctionNames,
                                          kOutcomeNames, kArgumentNames, kResultNames},
             [&](Names names) { return is_named(name, names); });
}

Symbol ForeignFields::renamed(Symbol f) const {
  for (const auto& [from, to] : options_.renames)
    if (plain_word(std::string_view(from)) == plain_word(f.text())) return Symbol(to);
  return f;
}

std::optional<JsonError> ForeignFields::read(const Value& record, const JsonColumns& columns,
                                             std::vector<ForeignLine>& lines) {
  if (!record.is_object()) return read_op(record, columns, lines.emplace_back().op);
  Value::Object members = record.as_object();
  respell_fields(members);
  const bool is_whole = is_whole_operation(members);
  if (is_whole && has_nested_input(members)) {
    if (auto wrong = read_nested(members)) return wrong;
  }
  for (auto& [field, value] : members) {
    if (options_.renames.empty()) break;
    if (is_whole ? !is_named(field.text(), kFunctionNames) : field.text() != "f") continue;
    const Symbol name = key_named(value);
    if (renamed(name) != name) value = renamed(name);
  }
  if (!is_whole) {
    if (member_named(members, "type") == nullptr && member_named(members, "process") == nullptr)
      return JsonError{1, R"("process" and "type", or "call" and "return")", field_names(members)};
    return read_line(std::move(members), columns, lines.emplace_back());
  }
  has_return_field_ = has_return_field_ || find_field(members, kReturnNames) != members.end();
  Value::Object invocation, completion;
  WholeOperation whole(std::move(members), options_.read_for);
  if (auto wrong = whole.split(whole_operations_++, invocation, completion)) return wrong;
  if (auto wrong = read_line(std::move(invocation), columns, lines.emplace_back())) return wrong;
  lines.emplace_back().spelling.is_assumed_ok = whole.is_assumed_ok();
  return read_line(std::move(completion), columns, lines.back());
}

ForeignFields::Role ForeignFields::role_of(Symbol field) {
  for (const auto& [known, role] : roles_)
    if (known == field) return role;
  const std::string word = plain_word(field.text());
  Role role = word == "key"                ? kKey
              : word == "value"            ? kValue
              : field.text() == "Metadata" ? kMetadata
                                           : kOther;
  for (const auto& [names, its] : {std::pair<Names, Role>{kProcessNames, kProcess},
                                   {kFunctionNames, kName},
                                   {kCallNames, kCall},
                                   {kReturnNames, kReturn},
                                   {kArgumentNames, kInput},
                                   {kResultNames, kOutput},
                                   {kOutcomeNames, kOutcome}})
    if (is_named(field.text(), names)) role = its;
  if (field.text().starts_with(':') && role != kOther) role = kMetadata;  // so it is never usual
  if (roles_.size() < 64) roles_.emplace_back(field, role);
  return role;
}

// False if two have one meaning.
bool ForeignFields::sort_by_role(const Value::Object& members, ByRole& fields) {
  for (const auto& [field, value] : members) {
    const Role role = role_of(field);
    if ((std::exchange(fields[role], &value) != nullptr && role != kOther) ||
        (role == kMetadata && field.text() != "Metadata"))
      return false;
  }
  return true;
}

// As read_nested().
bool ForeignFields::find_nested(ByRole& fields) {
  static const Value kNameless("call");
  const auto count = [](auto... found) { return (size_t{found != nullptr} + ...); };
  ByRole input{};
  if (fields[kInput] == nullptr || !fields[kInput]->is_object() ||
      !sort_by_role(fields[kInput]->as_object(), input))
    return false;
  if (input[kName] == nullptr) {
    fields[kName] = &kNameless;
    return options_.read_for != ReadFor::kBuiltInModel && options_.renames.empty();
  }
  if (!has_nested_fields_ || count(fields[kKey], fields[kValue]) > 0) return false;
  fields[kName] = input[kName];
  fields[kKey] = input[kKey];
  if (keeps_nested_whole_) return true;
  if (std::exchange(fields[kInput], input[kValue])->as_object().size() >
      count(input[kName], input[kKey], input[kValue]))
    return false;
  if (fields[kOutput] == nullptr || !fields[kOutput]->is_object()) return true;
  const Value::Object& output = fields[kOutput]->as_object();
  fields[kOutput] = output.empty() ? nullptr : &output[0].second;
  return output.empty() || (output.size() == 1 && role_of(output[0].first) == kValue);
}

// Empty if it is not usual.
std::pair<Symbol, bool> ForeignFields::usual_name(const Value& f) {
  for (const auto& [known, name] : usual_names_)
    if (known == f && known.is_int() == f.is_int()) return name;
  if ((!f.is_string() && !f.is_int()) || is_large_integer(f)) return {};
  Value name = renamed(key_named(f));
  if (options_.read_for == ReadFor::kBuiltInModel)
    name = plain_word(name == Value(key_named(f)) ? f : name);
  if (!name.is_string() || name == Value(f::txn)) return {};
  const std::pair usual(operation_name(name.as_symbol()), has_result_of_its_own(name));
  if (usual_names_.size() < 32) usual_names_.emplace_back(f, usual);
  return usual;
}

bool ForeignFields::read_usual(const Value::Object& members, std::vector<ForeignLine>& lines) {
  static const Value kOk("ok"), kEmpty("");
  const auto is_count = [](const Value* number) {
    return number != nullptr && number->is_int() && number->as_int() >= 0 &&
           number->as_int() < INT64_MAX;
  };
  const auto is_absent = [](const Value* value) { return value == nullptr || value->is_null(); };
  ByRole fields{};
  if (!sort_by_role(members, fields) || fields[kOther] != nullptr ||
      !is_absent(fields[kMetadata]) || !is_count(fields[kCall]) || !is_count(fields[kReturn]) ||
      (fields[kProcess] != nullptr && !is_count(fields[kProcess])) ||
      (fields[kOutcome] != nullptr && *fields[kOutcome] != kOk) ||
      (fields[kName] == nullptr && !find_nested(fields)))
    return false;
  const auto [name, has_result] = usual_name(*fields[kName]);
  const Value *key = fields[kKey], *value = fields[kValue], *argument = fields[kInput],
              *result = fields[kOutput];
  if (name.empty() ||
      (key != nullptr && !key->is_int() && (!key->is_string() || is_large_integer(*key))))
    return false;
  // As WholeOperation::take_values().
  if (options_.read_for != ReadFor::kBuiltInModel) {
    if (argument == nullptr) argument = value;
    if (result == nullptr) result = value;
  } else if (has_result) {
    if (is_absent(result) && value != nullptr) result = value;
  } else {
    if (!is_absent(result) && *result != kEmpty && *result != Value(true)) return false;
    result = argument = argument != nullptr ? argument : value;
  }
  const Process process{
      process_number(fields[kProcess] != nullptr ? *fields[kProcess] : Value(whole_operations_))
          .as_int()};
  const Symbol key_name = key != nullptr ? key_named(*key) : Symbol();
  ++whole_operations_;
  has_return_field_ = true;
  lines.clear();
  for (const Value* carried : {argument, result}) {
    const bool completes = !lines.empty();
    auto& [op, spelling] = lines.emplace_back();
    op.time = {fields[completes ? kReturn : kCall]->as_int()};
    op.process = process;
    op.type = completes ? OpType::kOk : OpType::kInvoke;
    op.f = name;
    op.key = key_name;
    if (carried != nullptr) op.value = *carried;
    spelling.has_value = carried != nullptr;
    spelling.numeric_key = key != nullptr && key->is_int();
  }
  return true;
}

// The first record decides, so that a model gets all calls in one shape.
std::optional<JsonError> ForeignFields::read_nested(Value::Object& members) {
  if (!std::exchange(has_nested_fields_, true))
    keeps_nested_whole_ =
        options_.read_for == ReadFor::kProgramWithWholeCalls ||
        (options_.read_for == ReadFor::kProgram && !has_only_plain_nested_fields(members));
  if (!keeps_nested_whole_) return lift_nested(members);
  copy_name_and_key(members);
  return std::nullopt;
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
    if (name == "type") {
      if (const Value word = plain_word(value); word == Value("invoke") || word == Value("ok") ||
                                                word == Value("fail") || word == Value("info"))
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
  if (op.extra.is_object()) {
    for (const auto& member : op.extra.as_object()) {
      const std::string word = plain_word(member.first.text());
      if (word != member.first.text() && is_op_field(Symbol(word))) return false;
    }
    Value::Object members = op.extra.as_object();
    if (op.type != OpType::kInvoke && find_field(members, kCallNames) != members.end() &&
        find_field(members, kReturnNames) != members.end())
      return false;
  }
  op.f = operation_name(renamed(op.f));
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
  const std::string word = plain_word(f.text());
  const Symbol name =
      std::ranges::find(kOperationNames, word) != std::end(kOperationNames) ? Symbol(word) : f;
  if (operation_names_.size() < 32) operation_names_.emplace_back(f, name);
  return name;
}

Value ForeignFields::process_number(const Value& process) {
  if (process.is_string() && !process.as_text().empty()) {
    Value word = plain_word(process);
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

}  // namespace assay
