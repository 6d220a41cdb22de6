#include "checkers/foreign/input_keys.h"

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>
#include <chrono>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/program/workload_program.h"
#include "checkers/registry.h"
#include "checkers/selection.h"

namespace assay {
namespace {

constexpr size_t kFieldsTriedMax = 4;  // each costs a check or two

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

enum class KeySigns : uint8_t { kNamed, kStrong, kWeak, kNone };

// A key is in every call, and has several values, which are not the names of the operations. The
// signs are strong if those link different requests, and are more than the names of clients or
// their nodes.
KeySigns signs_of_key(const History& history, Symbol field) {
  constexpr size_t kCallsThatRepeatAKey = 10;
  std::map<Symbol, size_t> first_calls;
  std::map<Process, Symbol> by_process;
  bool links_requests = false, follows_client = true, names_operation = true;
  for (size_t id = 0; id < history.size(); ++id) {
    const Value input = history[id].argument(), member = member_at(input, field.text());
    if (member.is_null()) return KeySigns::kNone;
    const Symbol key = key_named(member);
    const size_t first = first_calls.try_emplace(key, id).first->second;
    links_requests = links_requests || history[first].argument() != input;
    follows_client &= by_process.try_emplace(history[id].process(), key).first->second == key;
    names_operation &= key == history[id].f();
  }
  if (first_calls.size() == 1 || names_operation) return KeySigns::kNone;
  if (first_calls.size() == history.size())
    return history.size() < kCallsThatRepeatAKey ? KeySigns::kWeak : KeySigns::kNone;
  if (is_named_like_key(field)) return KeySigns::kNamed;
  return links_requests && (!follows_client || by_process.size() == history.size())
             ? KeySigns::kStrong
             : KeySigns::kWeak;
}

using PossibleKeys = std::multimap<KeySigns, Symbol>;

void add_possible_keys(const History& history, const Value& input, PossibleKeys& fields) {
  if (!input.is_object()) return;
  for (const auto& [name, member] : input.as_object()) {
    add_possible_keys(history, member, fields);
    if (!member.is_object()) fields.emplace(signs_of_key(history, name), name);
  }
}

}  // namespace

bool is_named_like_key(Symbol field) {
  const std::string word = boost::to_lower_copy(std::string(field.text()));
  return word.find("key") != std::string::npos ||
         std::set<std::string_view>{"k", "name", "object", "path", "register"}.contains(word);
}

// A wrong reading may be far harder to decide than the right one, or make the model throw.
TriedReading try_reading(const Result<History>& history, Budget budget,
                         const std::vector<std::string>& checkers) {
  if (!history) return {.ran_out = history.error().over_memory_limit};
  const auto program = budget.program != nullptr ? budget.program->another() : nullptr;
  const auto end =
      std::chrono::steady_clock::now() + std::chrono::milliseconds(10'000 + history->size());
  budget.program = program.get();
  budget.explains = false;
  budget.on_phase = [](CheckPhase) {};
  budget.exhausted = [end, exhausted = budget.exhausted] {
    return exhausted() || std::chrono::steady_clock::now() > end;
  };
  // A single answer could outlast the budget, and cost the verdict that was already reached.
  if (program) program->give_up_when(budget.exhausted);
  const auto verdict = check_history(*history, checkers, budget);
  if (!verdict || (program && program->failure())) return {.ran_out = budget.exhausted()};
  return {verdict->safety, verdict->worst()->witness.value_or(Witness{}).operations,
          verdict->safety == Safety::kUnknown};
}

const char* reading_word(Safety safety) {
  if (safety == Safety::kValid) return "valid";
  return safety == Safety::kInvalid ? "not valid" : "undecided";
}

void warn_of_unsettled(History& history, const std::string& option) {
  history.warn(fmt::format(
      "the verdict may be another with {}; there was not enough time or memory to try", option));
}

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

Result<void> confirm_one_state(History& history, const Verdict& verdict, const Budget& budget) {
  if (budget.program->failure() || budget.program->traits().shares_keys) return {};
  PossibleKeys fields;
  add_possible_keys(history, history[0].argument(), fields);
  fields.erase(KeySigns::kNone);
  while (fields.size() > kFieldsTriedMax) fields.erase(std::prev(fields.end()));
  if (const auto named = fields.find(KeySigns::kNamed); named != fields.end())
    history.warn(fmt::format(
        "all calls were checked against one state; --key-field {0} gives each {0} its own",
        named->second.text()));
  if (fields.empty() || !TriedReading{verdict.safety}.is_decided()) return {};
  const TriedReading whole = verdict.safety == Safety::kValid
                                 ? TriedReading{Safety::kValid}
                                 : try_reading(keyed_by_field(history, "none"), budget);
  for (const auto& [signs, member] : fields) {
    const Symbol field = member;
    const std::string name(field.text());
    // A model that looks at the member keeps the keys apart itself, or it is no key.
    const Value first = member_at(history[0].argument(), name);
    const auto on_one_key = with_changed_calls(
        history, [&](Op& call) { call.value = with_member(call.value, field, first); });
    const TriedReading blind = try_reading(on_one_key, budget);
    if (blind.ran_out && signs != KeySigns::kWeak)
      warn_of_unsettled(history, "--key-field " + name);
    if (blind != whole || blind.ran_out) continue;
    const TriedReading keyed = try_reading(keyed_by_field(history, name), budget);
    if (keyed.safety == verdict.safety) continue;
    if (keyed.is_decided() && signs != KeySigns::kWeak)
      return input_error(fmt::format(
          "expected --key-field {0} or --key-field none, found a history that is {1} with a state "
          "for each {0} and {2} with one for all",
          name, reading_word(keyed.safety), reading_word(verdict.safety)));
    history.warn(
        fmt::format("the model ignores {0}, and all calls had one state; with --key-field {0}, "
                    "each {0} has its own and the history is {1}",
                    name, reading_word(keyed.safety)));
  }
  return {};
}

Result<void> confirm_pairs_are_keyed(History& history, const History& whole, const Verdict& verdict,
                                     const Budget& budget) {
  // A model of one key fails on whole pairs, which proves nothing. But a lock's [name token] may
  // well name its holder.
  bool is_ambiguous = verdict.safety != Safety::kValid;
  for (size_t id = 0; id < whole.size() && !is_ambiguous; ++id)
    if (const Operation op = whole[id]; op.f().text() == "acquire" || op.f().text() == "lock")
      is_ambiguous =
          op.type() == OpType::kOk && !op.result().is_null() && op.result() != op.argument();
  const TriedReading plain =
      is_ambiguous ? try_reading(keyed_by_field(whole, "none"), budget) : TriedReading{};
  if (plain.ran_out) warn_of_unsettled(history, "--independent no");
  if (!plain.is_decided() || (plain.safety == Safety::kValid) == (verdict.safety == Safety::kValid))
    return {};
  return input_error(
      fmt::format("expected --independent yes or no, found a history that is {} if its values are "
                  "Jepsen's [key value] and {} otherwise",
                  reading_word(verdict.safety), reading_word(plain.safety)));
}

}  // namespace assay
