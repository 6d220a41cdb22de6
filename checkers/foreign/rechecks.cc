#include "checkers/foreign/rechecks.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/formats/field_audit.h"
#include "checkers/history/changed_lines.h"
#include "checkers/history/header_member.h"
#include "checkers/history/time_order.h"
#include "checkers/history/txn_steps.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/linearizable/register/key_history.h"
#include "checkers/txn/isolation.h"
#include "checkers/witness/facts.h"

namespace assay {
namespace {

struct Alternative {
  std::string option;
  std::function<void(HistoryHeader&)> apply;
};

// What the operation found, if it is a successful read, cas or transaction.
std::optional<Value> observed_by(const Operation& op) {
  if (op.type() != OpType::kOk) return std::nullopt;
  Value result = op.result();
  if (is_read_name(op.f())) return result;
  if (op.f() == f::cas && op.argument().is_array()) return op.argument().as_array()[0];
  if (op.f() != f::txn || !result.is_array()) return std::nullopt;
  for (const Value& step : result.as_array()) {
    if (!step.is_array() || step.as_array().size() != 3) break;
    if (step.as_array()[0] == Value("r") || step.as_array()[0] == Value("read"))
      return step.as_array()[2];
  }
  return std::nullopt;
}

struct Alternatives {
  std::vector<Alternative> conventions;
  std::vector<Alternative> initials;
  bool may_begin_null = false;
};

Alternative initial_alternative(const Value& value) {
  const std::string json = value.to_json();
  return {value.is_string() ? fmt::format("--initial '{}'", json) : "--initial " + json,
          [value](HistoryHeader& header) { header.initial = value; }};
}

bool is_plain(const Value& value) {
  return value.is_string()
             ? value.as_text().size() <= 40 && value.as_text().find('\'') == std::string::npos
             : value.is_scalar();
}

bool has_earlier_write_step(const History& history, const Operation& reader, const Value& value) {
  TxnSteps steps;
  for (size_t id = 0; id < history.size(); ++id) {
    if (history[id].invoke_position() > reader.return_position()) break;
    if (!history[id].argument_steps(steps)) continue;
    for (const TxnStep& step : steps.steps)
      if (step.kind == StepKind::kWrite && !step.is_list &&
          steps.values[step.first] == plain_scalar(value))
        return true;
  }
  return false;
}

Alternatives alternatives_for(const History& history) {
  const HistoryHeader& header = history.header();
  bool failed_cas = false, null_read = false, zero_read = false, empty_read = false;
  std::optional<Value> first;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    failed_cas = failed_cas || (op.f() == f::cas && op.type() == OpType::kFail);
    const std::optional<Value> seen = observed_by(op);
    if (!seen) continue;
    null_read = null_read || seen->is_null() || op.f() == f::txn;
    zero_read = zero_read || *seen == Value(0);
    empty_read = empty_read || *seen == Value(Symbol());
    if (first || (seen->is_null() && header.initial.is_null())) continue;
    // A transaction that read what another wrote suggests no initial value.
    first = op.f() == f::txn && has_earlier_write_step(history, op, *seen) ? header.initial : *seen;
  }
  Alternatives all{.may_begin_null = null_read};
  if (failed_cas && header.failed_cas_observes)
    all.conventions.push_back(
        {"--failed-cas ignore", [](auto& h) { h.failed_cas_observes = false; }});
  if (null_read && header.null_read_is_value && !txn_model_of(history))
    all.conventions.push_back(
        {"--null-read unknown", [](auto& h) { h.null_read_is_value = false; }});
  const auto invariant = invariant_model_of(history);
  if (invariant == InvariantModel::kBank)
    all.conventions.push_back({"--allow-negative-balances",
                               [](auto& h) { set_header_member(h, "negative_balances", true); }});
  if (!invariant && header.model.empty() &&
      std::ranges::count(history.operation_names(), f::add) > 0)
    all.conventions.push_back({"--model set-full", [](auto& h) { h.model = "set-full"; }});

  std::vector<Value> initials;
  if (first && is_plain(*first)) initials.push_back(*first);
  if (zero_read && first != Value(0)) initials.emplace_back(0);
  if (empty_read && first != Value(Symbol())) initials.emplace_back(Symbol());
  if (std::ranges::count(history.operation_names(), Symbol("release")) > 0) {
    initials.emplace_back("held");
    all.may_begin_null = true;  // a lock's state is never read
  }
  for (const Value& initial : initials)
    if (initial != header.initial) all.initials.push_back(initial_alternative(initial));
  return all;
}

// Single options first, then pairs, then all conventions together.
std::vector<std::vector<Alternative>> combinations_of(const Alternatives& all) {
  std::vector<std::vector<Alternative>> plain, combined;
  for (const Alternative& convention : all.conventions) plain.push_back({convention});
  if (all.conventions.size() > 1) plain.push_back(all.conventions);
  for (const Alternative& initial : all.initials) combined.push_back({initial});
  for (const auto& conventions : plain) {
    combined.push_back(conventions);
    for (const Alternative& initial : all.initials)
      combined.emplace_back(conventions).push_back(initial);
  }
  std::ranges::stable_sort(combined, {}, &std::vector<Alternative>::size);
  return combined;
}

// A witness that is one read before any change to its key says only that the initial value differs.
void name_initial_value(const History& history, Verdict& verdict) {
  const std::optional<Witness>& witness = verdict.worst()->witness;
  if (!witness || witness->operations.size() != 1) return;
  const Operation read = history[witness->operations[0]];
  const Value seen = observed_by(read).value_or(Value());
  if (seen.is_null() || !is_plain(seen) || read.f() == f::txn) return;
  for (size_t id = 0; id < read.id(); ++id)
    if (const Operation op = history[id]; op.key() == read.key() && op.type() == OpType::kOk &&
                                          !is_read_name(op.f()) &&
                                          op.return_position() < read.invoke_position())
      return;
  verdict.facts.emplace_back(
      fact::kConvention,
      fmt::format("if keys begin with the value read, give {}", initial_alternative(seen).option));
}

// The key of a witness, if keys are judged apart and it is a small part of the history.
std::optional<History> failing_key(const History& history, const Verdict& verdict) {
  const Verdict* linearizable = verdict.find("linearizable");
  if (linearizable == nullptr || linearizable->safety != Safety::kInvalid) return std::nullopt;
  const std::optional<Witness>& witness = linearizable->worst()->witness;
  if (!witness || witness->operations.empty()) return std::nullopt;
  const Symbol key = history[witness->operations[0]].key();
  size_t on_key = 0;
  for (size_t id = 0; id < history.size(); ++id) {
    if (history[id].key().empty()) return std::nullopt;  // a transaction may join keys
    on_key += history[id].key() == key;
  }
  if (on_key > history.size() / 4) return std::nullopt;
  Result<History> part = only_key(history, key);
  return part ? std::optional(std::move(*part)) : std::nullopt;
}

bool found_no_key(Symbol name, OpType type, Symbol error) {
  return type == OpType::kFail && name == f::read && error.text() == "key-does-not-exist";
}

Result<History> with_absent_keys_read(const History& history) {
  return with_changed_lines(history, [](Op& line) {
    if (!line.process.is_client() || !line.error ||
        !found_no_key(line.f, line.type, line.error->cls))
      return;
    line.type = OpType::kOk;
    line.value = {};
    line.error.reset();
  });
}

}  // namespace

Word word_only(const History& history, const std::vector<std::string>& checkers, Budget budget) {
  budget.explains = false;
  budget.on_phase = [](CheckPhase) {};
  const Result<Verdict> verdict = check_history(history, checkers, budget);
  if (!verdict) return Word::kUnknown;
  const Verdict* end = verdict->find("end");
  if (end == nullptr) return verdict->word();
  Word word = Word::kValid;
  for (const Verdict& part : verdict->children)
    if (&part != end) word = std::max(word, part.word());
  return word;
}

void confirm_in_time_order(const History& history, const std::vector<std::string>& checkers,
                           const Budget& budget, Verdict& verdict) {
  if (verdict.word() == Word::kUnknown) return;
  const Result<History> sorted = sorted_by_time(history);
  if (!sorted) return;  // the times give no order
  const Word by_lines = verdict.word(), by_time = word_only(*sorted, checkers, budget);
  if (by_lines == by_time) return;
  verdict = {.name = verdict.name};
  verdict.add({.name = "event-order",
               .safety = Safety::kUnknown,
               .reason = fmt::format("the times contradict the line order: the history is {} in "
                                     "line order and {} in time order; choose --order time or "
                                     "--order lines",
                                     to_string(by_lines), to_string(by_time)),
               .facts = {{std::string(fact::kRemedy),
                          "if all times come from one clock, sort by them: `--order time`"},
                         {std::string(fact::kRemedy),
                          "if the lines were written as the events happened: `--order lines`"}}});
}

void confirm_for_any_initial(History& history, const std::vector<std::string>& checkers,
                             Budget budget, Verdict& verdict) {
  const HistoryHeader original = history.header();
  const Alternatives all = alternatives_for(history);
  for (const Alternative& initial : all.initials) {
    initial.apply(history.mutable_header());
    const Word word = word_only(history, checkers, budget);
    history.mutable_header() = original;
    // Within the budget, unknown means that the model has no such state.
    if (word == Word::kInvalid || (word == Word::kUnknown && !budget.exhausted())) continue;
    verdict = {.name = verdict.name};
    verdict.add({.name = "initial-value",
                 .safety = Safety::kUnknown,
                 .reason = fmt::format("the folder does not record the model's initial value: the "
                                       "history is invalid with --initial null and {} with {}",
                                       to_string(word), initial.option),
                 .facts = {{std::string(fact::kRemedy),
                            "give the value that the test's model starts with: `--initial`"}}});
    return;
  }
  if (all.may_begin_null || all.initials.empty()) return;
  all.initials.back().apply(history.mutable_header());
  budget.on_phase = [](CheckPhase) {};
  Result<Verdict> again = check_history(history, checkers, budget);
  if (!again || again->safety != Safety::kInvalid) {
    history.mutable_header() = original;
    return;
  }
  verdict = std::move(*again);
  verdict.facts.emplace_back(fact::kConvention,
                             "the folder does not record the initial value: this one is a guess, "
                             "and the history is invalid with null too");
}

Result<bool> confirm_absent_keys(History& history, const std::vector<std::string>& checkers,
                                 const Budget& budget, Verdict& verdict) {
  const HistoryHeader& header = history.header();
  if (!header.checkers.empty() || !header.initial.is_null() || !header.null_read_is_value)
    return false;
  bool has_one = false;
  for (size_t id = 0; id < history.size() && !has_one; ++id)
    has_one = found_no_key(history[id].f(), history[id].type(), history[id].error_class());
  if (!has_one || invariant_model_of(history) || !linearizable::can_judge(history)) return false;
  Result<History> whole = with_absent_keys_read(history);
  if (!whole) return whole.error();
  Result<Verdict> again = check_history(*whole, checkers, budget);
  if (!again) return again.error();
  if (again->safety <= verdict.safety) return false;
  history = std::move(*whole);
  verdict = std::move(*again);
  verdict.facts.emplace_back(fact::kConvention,
                             "a read that failed with key-does-not-exist is a read of null");
  return true;
}

void name_weaker_levels(History& history, Budget budget, Verdict& verdict) {
  const HistoryHeader original = history.header();
  if (!original.raw["consistency_models"].is_null() || !original.checkers.empty()) return;
  Verdict as_registers;
  if (!txn_model_of(history)) {
    if (!original.model.empty() || history.operation_names().empty() ||
        std::ranges::any_of(history.operation_names(), [](Symbol name) { return name != f::txn; }))
      return;
    history.mutable_header().model = to_string(TxnModel::kRwRegister);
    budget.on_phase = [](CheckPhase) {};
    if (auto run = check_history(history, {"isolation"}, budget)) as_registers = std::move(*run);
    history.mutable_header() = original;
  }
  const Verdict* isolation = (txn_model_of(history) ? verdict : as_registers).find("isolation");
  if (isolation == nullptr || isolation->safety != Safety::kInvalid) return;
  for (const auto& [name, models] : isolation->facts) {
    if (name != fact::kStrongestModels || models == "none") continue;
    std::string list = models;
    std::erase(list, ' ');
    verdict.facts.emplace_back(fact::kValidWith, "--consistency-models " + list);
    if (!txn_model_of(history)) verdict.facts.emplace_back(name, models);
  }
}

void name_clearing_options(History& history, const std::vector<std::string>& checkers,
                           const Budget& budget, Verdict& verdict) {
  if (txn_model_of(history) == TxnModel::kListAppend) return;  // lists have no conventions
  // Another initial value explains only a value that nobody wrote.
  if (txn_model_of(history) && verdict.find("isolation/garbage-read") == nullptr) return;
  const HistoryHeader original = history.header();
  std::optional<History> key = failing_key(history, verdict);
  for (const std::vector<Alternative>& combination : combinations_of(alternatives_for(history))) {
    if (budget.exhausted()) return;
    const auto word_of = [&](History& checked) {
      for (const Alternative& alternative : combination)
        alternative.apply(checked.mutable_header());
      const Word word = word_only(checked, checkers, budget);
      checked.mutable_header() = original;
      return word;
    };
    if (key && word_of(*key) == Word::kInvalid) continue;  // most options are ruled out here
    if (const Word word = word_of(history); word != Word::kValid && word != Word::kVacuous)
      continue;
    std::vector<std::string> options(combination.size());
    std::ranges::transform(combination, options.begin(), &Alternative::option);
    // A convention is the likelier cause than a weaker level.
    std::erase_if(verdict.facts, [](const auto& known) { return known.first == fact::kValidWith; });
    verdict.facts.emplace_back(fact::kValidWith, fmt::format("{}", fmt::join(options, " ")));
    return;
  }
  name_initial_value(history, verdict);
}

}  // namespace assay
