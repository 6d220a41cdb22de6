#include "harness/input_keys.h"

#include <boost/algorithm/string/case_conv.hpp>
#include <chrono>
#include <map>
#include <set>

#include "checkers/history/formatting.h"
#include "checkers/history/independent_keys.h"
#include "checkers/program/workload_program.h"
#include "checkers/registry.h"
#include "checkers/selection.h"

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
  HistoryBuilder builder;
  builder.set_header(history.header());
  builder.set_source(history.source());
  builder.allow_decreasing_times();
  for (const std::string& warning : history.warnings()) builder.warn(warning);
  std::map<Process, Symbol> keys;
  Position position = 0;
  Result<void> added;
  history.for_each_line([&](Op line) {
    if (line.process.is_client() && line.type == OpType::kInvoke) {
      change(line);
      keys[line.process] = line.key;
    } else if (line.process.is_client()) {
      line.key = keys[line.process];
    }
    if (added) added = builder.add(line, history.place_of(position++));
  });
  if (!added) return added.error();
  return builder.build();
}

// One that every call has, with values that differ and repeat; else empty.
Symbol likely_key_field(const History& history, const Value& input) {
  if (!input.is_object()) return {};
  for (const auto& [name, member] : input.as_object()) {
    if (const Symbol inner = likely_key_field(history, member); !inner.empty()) return inner;
    const std::string word = boost::to_lower_copy(std::string(name.text()));
    if (word.find("key") == std::string::npos &&
        !std::set<std::string_view>{"k", "name", "object", "path", "register"}.contains(word))
      continue;
    std::set<Symbol> keys;
    size_t id = 0;
    for (Value key;
         id < history.size() && !(key = member_at(history[id].argument(), name.text())).is_null();
         ++id)
      keys.insert(key_named(key));
    if (id == history.size() && keys.size() > 1 && keys.size() < id) return name;
  }
  return {};
}

struct Reading {
  Safety safety = Safety::kUnknown;
  std::vector<size_t> witness;

  bool is_decided() const { return safety == Safety::kValid || safety == Safety::kInvalid; }
  bool operator==(const Reading&) const = default;
};

// A wrong reading may be far harder to decide than the right one, or make the model throw.
Reading try_reading(const Result<History>& history, Budget budget) {
  if (!history) return {};
  const auto program = budget.program->another();
  const auto end =
      std::chrono::steady_clock::now() + std::chrono::milliseconds(10'000 + history->size());
  budget.program = program.get();
  budget.explains = false;
  budget.on_phase = [](CheckPhase) {};
  budget.exhausted = [end, exhausted = budget.exhausted] {
    return exhausted() || std::chrono::steady_clock::now() > end;
  };
  const auto verdict = check_history(*history, {}, budget);
  if (!verdict || program->failure()) return {};
  return {verdict->safety, verdict->worst()->witness.value_or(Witness{}).operations};
}

const char* reading_word(Safety safety) {
  if (safety == Safety::kValid) return "valid";
  return safety == Safety::kInvalid ? "not valid" : "undecided";
}

}  // namespace

Result<History> keyed_by_field(const History& history, const std::string& field) {
  if (field == "none") return with_changed_calls(history, [](Op& call) { call.key = {}; });
  for (size_t id = 0; id < history.size(); ++id)
    if (member_at(history[id].argument(), field).is_null())
      return history.error_at(
          history[id], fmt::format("expected the member {:?} of --key-field, found {:.100}", field,
                                   history[id].argument().to_json()));
  return with_changed_calls(history,
                            [&](Op& call) { call.key = key_named(member_at(call.value, field)); });
}

Result<void> confirm_one_state(History& history, const Verdict& verdict, const Budget& budget) {
  if (budget.program->failure() || budget.program->traits().shares_keys) return {};
  const Symbol field = likely_key_field(history, history[0].argument());
  if (field.empty()) return {};
  const std::string name(field.text());
  history.warn(fmt::format(
      "all calls were checked against one state; --key-field {0} gives each {0} its own", name));
  if (!Reading{verdict.safety}.is_decided()) return {};
  const Reading keyed = try_reading(keyed_by_field(history, name), budget);
  if (!keyed.is_decided() || keyed.safety == verdict.safety) return {};
  // A model that looks at the member keeps the keys apart itself.
  const Value first = member_at(history[0].argument(), name);
  const auto on_one_key = with_changed_calls(
      history, [&](Op& call) { call.value = with_member(call.value, field, first); });
  if (try_reading(on_one_key, budget) != try_reading(keyed_by_field(history, "none"), budget))
    return {};
  return input_error(
      fmt::format("expected --key-field {0} or --key-field none, found a history that is {1} with "
                  "a state for each {0} and {2} with one for all",
                  name, reading_word(keyed.safety), reading_word(verdict.safety)));
}

Result<void> confirm_pairs_are_keyed(const History& whole, const Verdict& verdict,
                                     const Budget& budget) {
  // A model of one key fails on whole pairs, which proves nothing. But a lock's [name token] may
  // well name its holder.
  bool is_ambiguous = verdict.safety != Safety::kValid;
  for (size_t id = 0; id < whole.size() && !is_ambiguous; ++id)
    if (const Operation op = whole[id]; op.f().text() == "acquire" || op.f().text() == "lock")
      is_ambiguous =
          op.type() == OpType::kOk && !op.result().is_null() && op.result() != op.argument();
  const Reading plain =
      is_ambiguous ? try_reading(keyed_by_field(whole, "none"), budget) : Reading{};
  if (!plain.is_decided() || (plain.safety == Safety::kValid) == (verdict.safety == Safety::kValid))
    return {};
  return input_error(
      fmt::format("expected --independent yes or no, found a history that is {} if its values are "
                  "Jepsen's [key value] and {} otherwise",
                  reading_word(verdict.safety), reading_word(plain.safety)));
}

}  // namespace assay
