#include "checkers/program/step_table.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay::own_workload {
namespace {

constexpr StateId kAnnounced = kNoState - 1;
constexpr size_t kBatchMax = 2048;
constexpr uint64_t kAnswerBytes = 64;

uint64_t packed(StepQuestion question) { return uint64_t{question.state} << 32 | question.call; }

template <typename T>
void sort_unique(std::vector<T>& items) {
  std::ranges::sort(items);
  items.erase(std::unique(items.begin(), items.end()), items.end());
}

}  // namespace

StepTable::StepTable(WorkloadProgram& program, uint64_t memory_bytes)
    : program_(program), memory_bytes_(memory_bytes), source_(StepSource::of(program, calls_)) {}

uint32_t StepTable::number_of(ProgramCall call) {
  const auto [entry, is_new] = call_numbers_.try_emplace(call.json, calls_.size());
  if (is_new) calls_.push_back(std::move(call));
  return entry->second;
}

std::vector<StateId> StepTable::members_of(StateId state) const {
  if (state == kNoState) return {};
  return state < kFirstSet ? std::vector{state} : sets_[state - kFirstSet];
}

StateId StepTable::set_of(std::vector<StateId> members) {
  sort_unique(members);
  if (members.size() < 2) return members.empty() ? kNoState : members[0];
  const auto [entry, is_new] = set_ids_.try_emplace(members, kFirstSet + sets_.size());
  if (is_new) {
    set_bytes_ += 2 * (kAnswerBytes + members.size() * sizeof(StateId));
    sets_.push_back(std::move(members));
  }
  return entry->second;
}

void StepTable::announce(StateId state, uint32_t call) {
  for (const StateId one : state < kFirstSet ? std::span(&state, 1) : sets_[state - kFirstSet])
    if (answers_.try_emplace(packed({one, call}), kAnnounced).second)
      announced_.push_back({one, call});
}

StateId StepTable::step(StateId state, uint32_t call) {
  const auto known = answers_.find(packed({state, call}));
  if (known != answers_.end() && known->second != kAnnounced) return known->second;
  announce(state, call);
  ask_announced();
  std::vector<StateId> next;
  for (const StateId one : members_of(state))
    std::ranges::copy(members_of(answers_[packed({one, call})]), std::back_inserter(next));
  return answers_[packed({state, call})] = set_of(std::move(next));
}

void StepTable::ask_announced() {
  if (answers_.size() * kAnswerBytes + set_bytes_ + source_->bytes() > memory_bytes_)
    throw Abandon::kOutOfMemory;
  const std::vector<StateId> states = ask(announced_);
  for (size_t i = 0; i < states.size(); ++i) answers_[packed(announced_[i])] = states[i];
  unconfirmed_.insert(unconfirmed_.end(), announced_.begin(), announced_.end());
  announced_.clear();
}

std::vector<StateId> StepTable::ask(std::span<const StepQuestion> questions) {
  std::vector<StateId> states;
  while (states.size() < questions.size()) {
    const size_t count = std::min(kBatchMax, questions.size() - states.size());
    for (const Value& answer : source_->steps(questions.subspan(states.size(), count)))
      states.push_back(read_answer(answer, questions[states.size()]));
  }
  return states;
}

StateId StepTable::read_answer(const Value& answer, StepQuestion question) {
  const ProgramCall& call = calls_[question.call];
  const auto state_in = [&](const Value& number) {
    if (!number.is_int() || number.as_int() < 0 || number.as_int() >= kFirstSet)
      reject_answer(program_, "the number of a state, an array of them, or -1", answer);
    const auto state = static_cast<StateId>(number.as_int());
    // A model that sees results may learn from them, as it does an ETag from a read.
    if (!call.observes || state == question.state || program_.traits().sees_results) return state;
    program_.fail(
        fmt::format("answered wrongly: expected the observer {} to keep the state {}, found {}",
                    call.f.text(), show(question.state).state, show(state).state));
    throw Abandon::kFailed;
  };
  StateId next = kNoState;
  if (answer.is_array()) {
    std::vector<StateId> members;
    std::ranges::transform(answer.as_array(), std::back_inserter(members), state_in);
    next = set_of(std::move(members));
  } else if (answer != Value(-1)) {
    next = state_in(answer);
  }
  has_rejection_ = has_rejection_ || (next == kNoState && call.result);
  return next;
}

ShownStep StepTable::show(StateId state, std::optional<uint32_t> call) {
  constexpr size_t kShownMax = 200;
  ShownStep all;
  for (const StateId one : members_of(state)) {
    const ShownStep shown = source_->show(one, call);
    all.state += (all.state.empty() ? "" : " or ") + shown.state;
    all.results.insert(all.results.end(), shown.results.begin(), shown.results.end());
    if (!call && all.state.size() > kShownMax) break;
  }
  sort_unique(all.results);
  if (all.state.size() > kShownMax) all.state = fmt::format("{:.{}}...", all.state, kShownMax);
  return all;
}

void StepTable::confirm_answers(size_t count) {
  const auto questions = std::span(unconfirmed_).last(std::min(count, unconfirmed_.size()));
  const std::vector<StateId> again = ask(questions);
  for (size_t i = 0; i < again.size(); ++i)
    if (again[i] != answers_[packed(questions[i])]) blame_two_answers(questions[i]);
  unconfirmed_.resize(unconfirmed_.size() - again.size());
}

void StepTable::blame_two_answers(StepQuestion question) {
  const ProgramCall& call = calls_[question.call];
  program_.fail(
      fmt::format("is not deterministic: it gave two answers for {} {:.80} in the state {}",
                  call.f.text(), call.value.to_json(), show(question.state).state));
  throw Abandon::kNotDeterministic;
}

}  // namespace assay::own_workload
