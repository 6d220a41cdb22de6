#include "checkers/foreign/input_keys.h"

#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/history/changed_lines.h"
#include "checkers/program/workload_program.h"

namespace assay {
namespace {

// A name alone is also looked for one level down, because requests often have a member per kind.
Value member_at(const Value& input, std::string_view path) {
  if (const size_t dot = path.find('.'); dot != std::string_view::npos)
    return member_at(input[path.substr(0, dot)], path.substr(dot + 1));
  if (!input.is_object() || !input[path].is_null()) return input[path];
  for (const auto& [name, part] : input.as_object())
    if (!part[path].is_null()) return part[path];
  return {};
}

Value with_member(const Value& value, Symbol field, const Value& replacement) {
  if (!value.is_object()) return value;
  Value::Object members = value.as_object();
  for (auto& [name, member] : members)
    member = name == field ? replacement : with_member(member, field, replacement);
  return Value::object(std::move(members));
}

Result<History> with_changed_calls(const History& history, const std::function<void(Op&)>& change) {
  std::map<Process, Symbol> keys;
  return with_changed_lines(history, [&](Op& line) {
    if (!line.process.is_client()) return;
    if (line.type == OpType::kInvoke) {
      change(line);
      keys[line.process] = line.key;
    }
    line.key = keys[line.process];
  });
}

// A key is in every call, and has several values, which recur and are not the names of the
// operations. It links different requests, unless they differ in nothing else. So does the name of
// a server, but a client mostly keeps to one.
bool could_be_key(const History& history, Symbol field) {
  constexpr size_t kCallsThatRepeatAKey = 10;
  const auto request = [&](size_t id) {
    return std::pair(history[id].f(), with_member(history[id].argument(), field, {}));
  };
  std::map<Symbol, size_t> first_calls;
  std::map<Process, Symbol> by_process;
  bool links_requests = false, has_one_request = true;
  bool follows_client = true, names_operation = true;
  for (size_t id = 0; id < history.size(); ++id) {
    const Value member = member_at(history[id].argument(), field.text());
    if (member.is_null()) return false;
    const Symbol key = key_named(member);
    const size_t first = first_calls.try_emplace(key, id).first->second;
    links_requests = links_requests || request(first) != request(id);
    has_one_request = has_one_request && request(0) == request(id);
    follows_client &= by_process.try_emplace(history[id].process(), key).first->second == key;
    names_operation &= key == history[id].f();
  }
  if (first_calls.size() == 1 || names_operation) return false;
  const bool recurs = first_calls.size() < history.size();
  if (is_named_like_key(field)) return recurs || history.size() < kCallsThatRepeatAKey;
  if (follows_client && by_process.size() < history.size() && is_named_like_participant(field))
    return false;
  return recurs && (links_requests || has_one_request);
}

void add_possible_keys(const History& history, const Value& input, std::vector<Symbol>& fields) {
  if (!input.is_object()) return;
  for (const auto& [name, member] : input.as_object()) {
    add_possible_keys(history, member, fields);
    if (!member.is_object() && could_be_key(history, name))
      fields.insert(is_named_like_key(name) ? fields.begin() : fields.end(), name);
  }
}

// It does if the result changes when all calls have the same value there.
bool model_looks_at(Symbol field, const History& history, Safety safety, const Budget& budget) {
  const Value first = member_at(history[0].argument(), field.text());
  const auto on_one_key = with_changed_calls(
      history, [&](Op& call) { call.value = with_member(call.value, field, first); });
  const TriedReading blind = try_reading(on_one_key, budget);
  if (blind.ran_out) return false;
  if (blind.safety != safety) return true;
  if (safety == Safety::kValid) return false;
  const TriedReading whole = try_reading(keyed_by_field(history, "none"), budget);
  return !whole.ran_out && whole.witness != blind.witness;
}

// A lock's [name token] may well name its holder.
bool has_lock_with_token(const History& history) {
  for (size_t id = 0; id < history.size(); ++id)
    if (const Operation op = history[id]; (op.f().text() == "acquire" || op.f().text() == "lock") &&
                                          op.type() == OpType::kOk && !op.result().is_null() &&
                                          op.result() != op.argument())
      return true;
  return false;
}

}  // namespace

Result<History> keyed_by_field(const History& history, const std::string& field) {
  if (field == "none") return with_changed_calls(history, [](Op& call) { call.key = {}; });
  for (size_t id = 0; id < history.size(); ++id)
    if (member_at(history[id].argument(), field).is_null())
      return history.error_at(
          history[id], fmt::format("expected the field {:?} of --key-field, found {:.100}", field,
                                   history[id].argument().to_json()));
  return with_changed_calls(history,
                            [&](Op& call) { call.key = key_named(member_at(call.value, field)); });
}

std::vector<Doubt> doubts_about_input_keys(const History& history, Safety safety,
                                           const Budget& budget) {
  if (budget.program == nullptr || budget.program->traits().shares_keys ||
      budget.program->traits().partitions || !history.header().workload.empty() ||
      history.size() == 0 || !history[0].key().empty())
    return {};
  std::vector<Symbol> fields;
  add_possible_keys(history, history[0].argument(), fields);
  std::vector<Doubt> doubts;
  for (const Symbol field : fields) {
    const auto check = [&history, &budget, field, safety] {
      // Such a model keeps the keys apart itself, or the member is no key.
      if (model_looks_at(field, history, safety, budget)) return TriedReading{};
      return try_reading(keyed_by_field(history, std::string(field.text())), budget);
    };
    doubts.push_back({fmt::format("--key-field {:.80}", field.text()), "--key-field none", check,
                      is_named_like_key(field)});
  }
  return doubts;
}

std::optional<Doubt> doubt_about_pairs(const History& history, Safety safety,
                                       const CheckAgain& check_again) {
  const PairGuess guess = history.header().reading->pairs;
  if (guess == PairGuess::kWhole)
    return Doubt{"--independent yes", "--independent no",
                 std::bind_front(check_again, Rereading{.independent = true})};
  // A model of one key fails on whole pairs, which proves nothing.
  if (guess == PairGuess::kSplit && (safety != Safety::kValid || has_lock_with_token(history)))
    return Doubt{"--independent no", "--independent yes",
                 std::bind_front(check_again, Rereading{.independent = false})};
  return std::nullopt;
}

}  // namespace assay
