#include "checkers/formats/record_fields.h"

#include <algorithm>
#include <tuple>

#include "checkers/base/formatting.h"
#include "checkers/formats/elle_forms.h"
#include "checkers/formats/foreign_fields.h"
#include "checkers/formats/history_io_fields.h"
#include "checkers/formats/time_units.h"
#include "checkers/formats/timestamp.h"

namespace assay {
namespace {

constexpr std::string_view kOperationNames[] = {
    "read", "write",   "cas",     "delete", "get",    "put",      "set", "append", "add", "remove",
    "txn",  "acquire", "release", "lock",   "unlock", "transfer", "del", "r",      "w"};
constexpr size_t kFieldsNamedMax = 12;

const Value kNoValue;

bool could_be_time(const Value& value) {
  return value.is_int() || value.is_double() ||
         (value.is_string() && parse_timestamp(value.as_text()));
}

// Go writes a zero value into each field that an operation does not use, and false is seldom data.
int emptiness(const Value& value) {
  if (is_set(value)) return 0;
  if (value.is_null()) return 3;
  return value.is_bool() ? 2 : 1;
}

}  // namespace

bool is_known_operation(Symbol name) {
  return std::ranges::count(kOperationNames, name.text()) > 0;
}

RecordFields::RecordFields(RecordMapping mapping, ReadFor reader)
    : mapping_(std::move(mapping)), reader_(reader) {
  for (const MappingRule& rule : mapping_.rules())
    if (rule.is_given) tested_.push_back({.rule = &rule});
}

RecordFields::Field& RecordFields::field(Field& parent, Symbol name) {
  Field*& known = parent.inside[name];
  if (known != nullptr) return *known;
  Field& one = *(known = fields_.emplace_back(std::make_unique<Field>()).get());
  one.name = name;
  one.path = fmt::format("{}{}{}", parent.path, &parent == &top_ ? "" : ".", name.text());
  const std::vector<MappingRule>& rules = mapping_.rules();
  if (const MappingRule* rule = mapping_.rule_for(one.path)) {
    one.role = rule->role;
    one.alternative = rule->alternative_for(one.path).value_or(0);
    if (is_time(one.role)) one.unit = rule->unit ? rule->unit : unit_named_in(one.path);
    if (one.role == FieldRole::kName && rule->paths.front().ends_with('*')) one.own_name = name;
    // Of two fields with one role, the one with our own name counts.
    one.rule = 2 * (rule - rules.data()) + (plain_word(name.text()) == to_string(one.role) ? 0 : 1);
  }
  for (size_t rule = 0; rule < tested_.size(); ++rule)
    if (is_condition(rules[rule].role) && rules[rule].matches(one.path))
      one.conditions.push_back(rule);
  one.is_entered = mapping_.leads_into(one.path);
  if (const FieldRole usual = RecordMapping::built_in().role_of(one.path);
      &parent == &top_ && (usual == FieldRole::kInput || usual == FieldRole::kOutput) &&
      (one.role == FieldRole::kNone || one.rule >= 2 * tested_.size()))
    one.container = usual;
  // An extra must not take the name of another, nor of a field that the mapping has replaced.
  const Symbol plain(plain_word(one.path));
  if (plain.text() == "index" && one.role == FieldRole::kNone) one.role = FieldRole::kIgnore;
  one.is_side_field = is_op_field(plain) &&
                      RecordMapping::built_in().role_of(one.path) == FieldRole::kNone &&
                      !one.path.starts_with(':');
  one.extra_name = one.is_side_field ? plain : Symbol(one.path);
  while ((is_op_field(one.extra_name) && !one.is_side_field) ||
         !extra_names_.insert(one.extra_name).second) {
    one.extra_name = Symbol(fmt::format(":{}", one.extra_name.text()));
    one.is_side_field = false;
  }
  return one;
}

RecordFields::Field& RecordFields::field_at(Field& parent, size_t ordinal, Symbol name) {
  if (ordinal >= parent.last_order.size()) parent.last_order.resize(ordinal + 1);
  Field*& last = parent.last_order[ordinal];
  if (last == nullptr || last->name != name) last = &field(parent, name);
  return *last;
}

void RecordFields::sort(const Value::Object& members) {
  ++records_;
  found_.fill({});
  input_ = output_ = {};
  other_name_ = {};
  for (TestedField& tested : tested_) tested = {.rule = tested.rule};
  rest_.clear();
  has_side_fields_ = has_false_output_ = false;
  surplus_.reset();
  for (size_t i = 0; i < members.size(); ++i)
    take(top_, field_at(top_, i, members[i].first), members[i].second, Depth::kTop);
  if (input_.value != nullptr || output_.value != nullptr) open_containers();
}

// Advice is about the current record, but copying each of its values would be slow.
void RecordFields::note(Field& one, const Value& value) const {
  one.last_record = records_;
  if (one.sample.is_null() || !has_used_roles_) one.sample = value;
}

void RecordFields::take_all(Field& parent, const Value& value, Depth depth) {
  if (value.is_object()) {
    const Value::Object& members = value.as_object();
    for (size_t i = 0; i < members.size(); ++i)
      take(parent, field_at(parent, i, members[i].first), members[i].second, depth);
  } else if (value.is_array()) {
    for (size_t i = 0; i < value.as_array().size(); ++i)
      take(parent, field(parent, Symbol(std::to_string(i))), value.as_array()[i], depth);
  }
}

void RecordFields::take(Field& parent, Field& one, const Value& value, Depth depth) {
  note(one, value);
  for (const size_t rule : one.conditions) {
    // Of alternatives, any can make it hold.
    if (TestedField& tested = tested_[rule];
        !value.is_null() && (tested.value == nullptr ||
                             (!tested.holds() && (tested.rule->holds(value) || is_set(value)))))
      tested = {tested.rule, &value, one.path};
  }
  if (one.container != FieldRole::kNone && !value.is_scalar()) {
    Found& container = one.container == FieldRole::kInput ? input_ : output_;
    if (container.value == nullptr) return void(container = {&value, &one});
  }
  const bool is_entered = one.is_entered && !value.is_scalar();
  if (is_entered) take_all(one, value, depth);
  if (one.role != FieldRole::kNone) {
    const bool has_moved_inside = is_entered && find(one.role) != nullptr;
    one.is_used |= has_moved_inside;
    if (!has_moved_inside) take_role(one, one.own_name.is_null() ? value : one.own_name, depth);
    return;
  }
  one.is_used |= is_entered || depth == Depth::kCopied || !one.conditions.empty();
  if (one.is_used || value.is_null()) return;
  if (parent.container == FieldRole::kNone) {
    rest_.emplace_back(one.extra_name, value);
    one.is_extra = true;
    has_side_fields_ |= one.is_side_field;
  } else if (is_set(value) || (value != Value(Symbol()) &&
                               (value.is_bool() || parent.container == FieldRole::kOutput))) {
    surplus_ = {1, fmt::format("only known fields in the {}", to_string(parent.container)),
                Value(one.name).to_json() + advice("ROLE=" + one.path)};
  }
}

void RecordFields::take_role(Field& one, const Value& value, Depth depth) {
  const bool is_given = one.rule < 2 * tested_.size();
  const bool is_name_or_key = one.role == FieldRole::kName || one.role == FieldRole::kKey;
  Found& found = found_[static_cast<size_t>(one.role)];
  if (one.role == FieldRole::kIgnore ||
      (depth == Depth::kCopied && !is_given && (!is_name_or_key || found.value != nullptr)))
    return void(one.is_used |= one.role != FieldRole::kIgnore || !is_given);
  has_nested_name_ |= one.role == FieldRole::kName && one.name.text().size() != one.path.size();
  has_false_output_ |= one.role == FieldRole::kOutput && value == Value(false);
  if (found.value == nullptr) return void(found = {&value, &one});
  if (is_given) {  // of alternatives, the first that has a value
    one.is_used = found.field->is_used = true;
    if (std::tuple(emptiness(value), one.rule / 2, one.alternative) <
        std::tuple(emptiness(*found.value), found.field->rule / 2, found.field->alternative))
      found = {&value, &one};
    return;
  }
  Found second{&value, &one};
  if (one.rule < found.field->rule) std::swap(found, second);
  rest_.emplace_back(second.field->extra_name, *second.value);
  second.field->is_extra = true;
  const bool may_repeat =
      depth == Depth::kTop && (one.role == FieldRole::kKey || one.role == FieldRole::kInput ||
                               one.role == FieldRole::kOutput || one.role == FieldRole::kTime);
  if (!may_repeat)
    surplus_ = {1, fmt::format("one field for {:?}", to_string(one.role)),
                fmt::format("{:?} and {:?}; choose with --map {}={}", found.field->path,
                            second.field->path, to_string(one.role), found.field->path)};
}

bool RecordFields::has_only_plain_fields(const Found& container) {
  if (container.value == nullptr || !container.value->is_object()) return true;
  return std::ranges::all_of(container.value->as_object(), [&](const auto& member) {
    const FieldRole role = field(*container.field, member.first).role;
    return role == FieldRole::kType ? plain_word(member.first.text()) == "status"
                                    : role != FieldRole::kNone;
  });
}

// Porcupine's operations have the name, the key and the values inside Input and Output.
void RecordFields::open_containers() {
  bool is_nested = input_.value != nullptr && input_.field->is_entered;
  if (input_.value != nullptr && input_.value->is_object() && find(FieldRole::kName) == nullptr) {
    const Value::Object& members = input_.value->as_object();
    for (size_t i = 0; i < members.size() && !is_nested; ++i) {
      Field& one = field_at(*input_.field, i, members[i].first);
      note(one, members[i].second);
      one.is_extra = reader_ != ReadFor::kBuiltInModel;  // it reaches the model inside the input
      is_nested = one.role == FieldRole::kName;
    }
  }
  // The first record decides, so that a model gets all calls in one shape.
  if (is_nested && !std::exchange(has_nested_fields_, true))
    keeps_nested_whole_ = reader_ == ReadFor::kProgramWithWholeCalls ||
                          (reader_ == ReadFor::kProgram &&
                           !(has_only_plain_fields(input_) && has_only_plain_fields(output_)));
  for (const Found& container : {input_, output_}) {
    if (container.value == nullptr) continue;
    Field& one = *container.field;
    const bool opens = one.is_entered || (is_nested && container.value->is_object());
    const bool lifts =
        opens && (one.role == FieldRole::kNone || reader_ == ReadFor::kBuiltInModel ||
                  (is_nested && !keeps_nested_whole_));
    if (opens) take_all(one, *container.value, lifts ? Depth::kLifted : Depth::kCopied);
    if (!lifts && one.role != FieldRole::kNone) take_role(one, *container.value, Depth::kTop);
    one.is_used |= opens;
  }
}

const Value& RecordFields::operator[](FieldRole role) const {
  const Value* value = find(role);
  return value != nullptr ? *value : kNoValue;
}

std::string_view RecordFields::path_of(FieldRole role) const {
  const Field* one = found_[static_cast<size_t>(role)].field;
  return one == nullptr ? std::string_view() : one->path;
}

std::optional<Nanos> RecordFields::unit_of(FieldRole time) const {
  const Field* one = found_[static_cast<size_t>(time)].field;
  return one == nullptr ? std::nullopt : one->unit;
}

void RecordFields::use(std::initializer_list<FieldRole> except) {
  has_used_roles_ = true;
  for (const auto& [value, one] : found_)
    if (one != nullptr && !one->is_used) one->is_used = std::ranges::count(except, one->role) == 0;
}

// The entry for a role that has no field, with the first one whose value would fit.
std::string RecordFields::suggestion(FieldRole role) const {
  for (const auto& one : fields_) {
    if (one->last_record != records_) continue;
    const Value word = in_plain_words(one->sample);
    if (role == FieldRole::kName && word.is_string() && is_known_operation(word.as_symbol()))
      return "f=" + one->path;
    if (role == FieldRole::kInvoke && (word == Value("call") || word == Value("start") ||
                                       word == Value("begin") || word == Value("request")))
      return fmt::format("invoke={}:{}", one->path, word.as_text());
  }
  return role == FieldRole::kInvoke ? "" : fmt::format("{}=FIELD", to_string(role));
}

// The entry for the end of an operation. A name tells most, then a time after the call, then a
// unit.
std::string RecordFields::end_suggestion() const {
  constexpr std::string_view kLengths[] = {"dur", "elapsed", "latency", "took"};
  std::string best = "return=FIELD";
  if (find(FieldRole::kCall) == nullptr) return best;
  const Value& call = found_[static_cast<size_t>(FieldRole::kCall)].field->sample;
  std::optional<std::tuple<bool, bool, bool>> best_signs;
  for (const auto& one : fields_) {
    if (one->last_record != records_ || one->role != FieldRole::kNone ||
        !could_be_time(one->sample) || plain_word(one->path).ends_with("id"))
      continue;
    const bool is_length = mentions(one->name, kLengths);
    const bool is_earlier =
        call.is_int() && one->sample.is_int() && one->sample.as_int() < call.as_int();
    const std::tuple signs(is_length, !is_earlier, unit_named_in(one->path).has_value());
    if (best_signs && signs <= *best_signs) continue;
    best_signs = signs;
    best = (is_length || is_earlier ? "duration=" : "return=") + one->path;
  }
  return best;
}

std::string RecordFields::advice(std::string_view missing) const {
  std::vector<std::string> entries, others;
  for (size_t i = 0; i < tested_.size(); ++i) entries.push_back(mapping_.rules()[i].text);
  const auto lacks = [&](FieldRole role) { return find(role) == nullptr && !mapping_.gives(role); };
  // A return has the name of its call, and a transaction needs none.
  const auto is_name = [](const auto& one) { return one->role == FieldRole::kName; };
  const bool is_named =
      (mapping_.gives(FieldRole::kInvoke) && std::ranges::any_of(fields_, is_name)) ||
      looks_like_steps((*this)[FieldRole::kValue]);
  if (lacks(FieldRole::kName) && !is_named) entries.push_back(suggestion(FieldRole::kName));
  if (const std::string events = suggestion(FieldRole::kInvoke);
      lacks(FieldRole::kCall) && !events.empty() && !mapping_.gives(FieldRole::kInvoke)) {
    entries.push_back(events);
  } else if (missing.empty() && !mapping_.gives(FieldRole::kInvoke)) {
    if (lacks(FieldRole::kCall)) entries.emplace_back("call=FIELD");
    if (lacks(FieldRole::kReturn) && lacks(FieldRole::kDuration))
      entries.push_back(end_suggestion());
  }
  if (!missing.empty()) entries.emplace_back(missing);
  if (entries.empty()) return "";
  const std::string text = fmt::format("{:.300}", fmt::to_string(fmt::join(entries, ",")));
  for (const auto& one : fields_)
    if (one->last_record == records_ && one->role == FieldRole::kNone && one->inside.empty() &&
        one->conditions.empty() && (text + ",").find("=" + one->path + ",") == std::string::npos &&
        others.size() < kFieldsNamedMax)
      others.push_back(fmt::format("{:.40?}", one->path));
  return fmt::format("; start from --map {:?}{}{}", text,
                     others.empty() ? "" : "; fields without a role: ", fmt::join(others, ", "));
}

void RecordFields::describe(ReadingNotes& notes) const {
  for (size_t i = 0; i < tested_.size(); ++i) notes.mapping.push_back(mapping_.rules()[i].text);
  for (const auto& one : fields_) {
    const bool is_given = one->role != FieldRole::kNone && one->rule < 2 * tested_.size();
    if (one->is_used && one->role < FieldRole::kInvoke && !is_given && one->inside.empty() &&
        plain_word(one->path) != to_string(one->role))
      notes.mapping.push_back(fmt::format("{}={}", to_string(one->role), one->path));
  }
  // The audit has named what became an extra. Lines without a mapping use no role.
  if (!has_used_roles_) return;
  for (const auto& one : fields_)
    if (!one->is_used && !one->is_extra && !one->sample.is_null() &&
        one->role != FieldRole::kIgnore)
      notes.unused.emplace_back(one->path);
}

// "a|b.c" means a.c or b.c, but whoever has a value in a itself has meant that.
std::optional<std::string> RecordFields::misread_alternative() const {
  for (const MappingRule& rule : mapping_.rules()) {
    if (!rule.is_given || rule.paths.size() < 2) continue;
    const std::string written = plain_word(rule.text.substr(rule.text.find('=') + 1));
    const std::string pieces = "|" + written.substr(0, written.find(':', 1)) + "|";
    for (const auto& one : fields_)
      if (one->role == FieldRole::kNone && one->conditions.empty() && !one->sample.is_null() &&
          one->sample.is_scalar() &&
          pieces.find("|" + plain_word(one->path) + "|") != std::string::npos)
        return fmt::format(
            R"(expected {:.60?} in an entry of its own, found it in --map {:.80?}, where "|" joins the names between two dots)",
            one->path, rule.text);
  }
  return std::nullopt;
}

std::vector<MappingRule> RecordFields::unmatched_rules() const {
  std::vector<MappingRule> unmatched;
  for (const MappingRule& rule : mapping_.rules())
    if (rule.is_given && rule.role != FieldRole::kRecords && rule.role != FieldRole::kStep &&
        std::ranges::none_of(fields_, [&](const auto& one) { return rule.matches(one->path); }))
      unmatched.push_back(rule);
  return unmatched;
}

}  // namespace assay
