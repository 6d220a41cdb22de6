#include "checkers/program/program_model.h"

#include <algorithm>

#include "checkers/check_model.h"
#include "checkers/facts.h"
#include "checkers/history/claims.h"
#include "checkers/history/formatting.h"
#include "checkers/history/history_io.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

const Value* member_if_present(const Value& object, std::string_view name) {
  if (!object.is_object()) return nullptr;
  for (const auto& [member, value] : object.as_object())
    if (member.text() == name) return &value;
  return nullptr;
}

}  // namespace

size_t ProgramModel::QuestionHash::operator()(const Question& question) const {
  return mix_hash(mix_hash(question.state.hash() + question.f.id()) ^ question.value.hash());
}

ProgramModel::ProgramModel(WorkloadProgram& program, const Value& description,
                           const History& history)
    : program_(program),
      initial_(description["initial"]),
      searches_observers_(claimed::linearizable_reads(history.header())) {
  if (const Value& names = description["observers"]; names.is_array())
    for (const Value& name : names.as_array())
      if (name.is_string()) observers_.insert(name.as_symbol());
  for (size_t id = 0; id < history.size(); ++id)
    if (declares_change(history[id].invoke_extra()) == false) observers_.insert(history[id].f());
}

Verdict ProgramModel::check(const History& history, const Budget& budget) {
  budget_ = budget;
  budget_.jobs = 1;
  budget_.on_phase = [this](CheckPhase phase) { explains_ = phase == CheckPhase::kRefuted; };
  try {
    Verdict verdict = check_model(history, *this, budget_);
    std::erase_if(verdict.facts, [](const auto& one) {
      return one.first == fact::kConvention || one.first == fact::kNotClaimed;
    });
    if (!claimed::linearizable_reads(history.header()))
      verdict.facts.emplace_back(
          fact::kNotClaimed,
          "linearizable reads: of the observers, the model checks only the final ones");
    for (Verdict& key : verdict.children)
      if (key.witness) name_allowed_results(history, *key.witness);
    return verdict;
  } catch (const Abandon why) {
    if (why != Abandon::kBranches)
      return {.safety = Safety::kUnknown,
              .reason = fmt::format("not decided within the {}",
                                    why == Abandon::kOutOfMemory ? "memory limit" : "time budget")};
    searches_observers_ = false;
    return check(history, budget);
  }
}

void ProgramModel::name_allowed_results(const History& history, Witness& witness) const {
  if (!witness.order) return;
  const LastOrder& order = *witness.order;
  const auto state = parse_value(order.steps.empty() ? order.start : order.steps.back().state);
  if (!state || !order.breaks) return;  // several states, or a long one
  const Operation op = history[*order.breaks];
  std::vector<std::string> results;
  for (const Outcome& outcome : outcomes_of({*state, op.argument(), op.f()}))
    results.push_back(outcome.result ? outcome.result->to_json() : "anything");
  witness.lines.push_back(fmt::format(
      "In the state {}, the model's {} {:.300}.", state->to_json(), op.f().text(),
      results.empty() ? "cannot succeed" : fmt::format("returns {}", fmt::join(results, " or "))));
}

void ProgramModel::confirm_answers(size_t count) const {
  for (const auto& [question, outcomes] : cache_) {
    if (count-- == 0 || program_.failure() || budget_.exhausted()) return;
    const auto again = ask(question);
    if (again && !std::ranges::is_permutation(*again, outcomes))
      program_.fail(fmt::format(
          "is not deterministic: it gave two answers for {} {:.80} in the state {:.200}",
          question.f.text(), question.value.to_json(), question.state.to_json()));
  }
}

CallRole ProgramModel::role(const HistoryHeader& header, const Operation& operation,
                            ModelOp& op) const {
  if (!observers_.contains(op.f)) return Model::role(header, operation, op);
  const bool is_current =
      searches_observers_ || claimed::linearizable_reads(header) || phase_of(operation) == "final";
  return op.type == OpType::kOk && is_current ? CallRole::kMust : CallRole::kLeftOut;
}

CallEffect ProgramModel::effect(const ModelOp& op) const {
  return searches_observers_ && observers_.contains(op.f) ? CallEffect::kObserves
                                                          : CallEffect::kChanges;
}

std::optional<Value::Array> ProgramModel::step(const Value::Array& states,
                                               const ModelOp& op) const {
  Value::Array next;
  for (const Value& state : states)
    for (const Outcome& outcome : outcomes_of({state, op.argument, op.f}))
      if (op.type != OpType::kOk || !outcome.result || *outcome.result == op.result)
        next.push_back(outcome.state);
  if (next.empty()) return std::nullopt;
  std::ranges::sort(next, {}, &Value::hash);
  next.erase(std::unique(next.begin(), next.end()), next.end());
  if (next.size() > 1 && searches_observers_) throw Abandon::kBranches;
  return next;
}

std::string ProgramModel::describe(const Value::Array& states) const {
  constexpr size_t kShownMax = 200;
  std::set<std::string> texts;
  for (const Value& state : states) texts.insert(state.to_json());
  const std::string text = fmt::to_string(fmt::join(texts, " or "));
  return text.size() <= kShownMax ? text : fmt::format("{:.{}}...", text, kShownMax);
}

Result<std::vector<ProgramModel::Outcome>> ProgramModel::ask(const Question& question) const {
  constexpr const char* kForm = R"({"outcomes": [{"state": ..., "result": ...}, ...]})";
  const auto answer = program_.ask("step", {{Symbol("f"), question.f},
                                            {Symbol("value"), question.value},
                                            {Symbol("state"), question.state}});
  if (!answer) return answer.error();
  if (!(*answer)["outcomes"].is_array()) return program_.fail_with_answer(kForm, *answer);
  std::vector<Outcome> outcomes;
  for (const Value& outcome : (*answer)["outcomes"].as_array()) {
    const Value *state = member_if_present(outcome, "state"),
                *result = member_if_present(outcome, "result");
    if (state == nullptr) return program_.fail_with_answer(kForm, *answer);
    if (observers_.contains(question.f) && *state != question.state)
      return program_.fail_with_answer(fmt::format("the observer {} to keep the state {:.200}",
                                                   question.f.text(), question.state.to_json()),
                                       *state);
    outcomes.push_back({*state, result != nullptr ? std::optional(*result) : std::nullopt});
  }
  return outcomes;
}

const std::vector<ProgramModel::Outcome>& ProgramModel::outcomes_of(
    const Question& question) const {
  constexpr uint64_t kEntryBytes = 128;
  if (const auto known = cache_.find(question); known != cache_.end()) return known->second;
  // The search for a witness has its own limits, and must not cost the verdict.
  if (!explains_ && budget_.exhausted()) throw Abandon::kOutOfTime;
  if (!explains_ && cache_bytes_ > budget_.memory_bytes / 4) throw Abandon::kOutOfMemory;
  auto outcomes = ask(question);
  if (!outcomes) throw Abandon::kFailed;
  cache_bytes_ += kEntryBytes;
  for (const Outcome& outcome : *outcomes)
    cache_bytes_ +=
        sizeof outcome + outcome.state.heap_bytes() + outcome.result.value_or(Value()).heap_bytes();
  return cache_.emplace(question, std::move(*outcomes)).first->second;
}

}  // namespace assay
