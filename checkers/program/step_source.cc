#include "checkers/program/step_source.h"

#include <algorithm>
#include <unordered_map>

#include "checkers/base/formatting.h"

namespace assay::own_workload {
namespace {

using Effort = WorkloadProgram::Effort;

// The program keeps the states.
class HandleSource final : public StepSource {
 public:
  HandleSource(WorkloadProgram& program, const std::vector<ProgramCall>& calls)
      : program_(program), calls_(calls) {}

  void send_new_calls() override {
    constexpr size_t kLineBytes = 1 << 20;
    while (is_new_ || sent_ < calls_.size()) {
      std::string line =
          fmt::format(R"({{"ask":"calls","reset":{},"calls":[)", std::exchange(is_new_, false));
      for (const char* comma = ""; sent_ < calls_.size() && line.size() < kLineBytes; comma = ",")
        line.append(comma).append(calls_[sent_++].json);
      answer_or_abandon(program_.ask_lines(line + "]}\n", 1, Effort::kSmall));
    }
  }

  Value::Array steps(std::span<const StepQuestion> questions) override {
    send_new_calls();
    Value::Array numbers;
    numbers.reserve(2 * questions.size());
    for (const auto [state, call] : questions)
      numbers.insert(numbers.end(), {int64_t{state}, int64_t{call}});
    const Value answer = answer_or_abandon(program_.ask(
        "steps", {{Symbol("steps"), Value::array(std::move(numbers))}}, Effort::kLarge));
    if (answer.bool_or("again", false)) throw Abandon::kStatesDiffer;
    const Value& states = answer["states"];
    if (!states.is_array() || states.as_array().size() != questions.size())
      reject_answer(program_, fmt::format(R"({} "states")", questions.size()), answer);
    return states.as_array();
  }

  ShownStep show(uint32_t state, std::optional<uint32_t> call) override {
    send_new_calls();
    Value::Object members{{Symbol("state"), int64_t{state}}};
    if (call) members.emplace_back(Symbol("call"), int64_t{*call});
    const Value answer = answer_or_abandon(program_.ask("show", std::move(members)));
    ShownStep shown{.state = std::string(answer.text_or("state", ""))};
    if (const Value& results = answer["results"]; results.is_array())
      for (const Value& text : results.as_array())
        if (text.is_string()) shown.results.emplace_back(text.as_text());
    return shown;
  }

 private:
  WorkloadProgram& program_;
  const std::vector<ProgramCall>& calls_;
  size_t sent_ = 0;
  bool is_new_ = true;
};

const Value* member_if_present(const Value& object, std::string_view name) {
  if (!object.is_object()) return nullptr;
  for (const auto& [member, value] : object.as_object())
    if (member.text() == name) return &value;
  return nullptr;
}

// States travel as JSON, and Assay compares the results.
class JsonSource final : public StepSource {
 public:
  JsonSource(WorkloadProgram& program, const std::vector<ProgramCall>& calls)
      : program_(program), calls_(calls) {
    number_of(program.traits().initial);
  }

  Value::Array steps(std::span<const StepQuestion> questions) override {
    Value::Array answers = outcomes_of(questions);
    for (size_t i = 0; i < questions.size(); ++i) {
      const std::optional<Value>& returned = calls_[questions[i].call].result;
      Value::Array next;
      for (const Value& outcome : answers[i].as_array()) {
        const Value* result = member_if_present(outcome, "result");
        if (!returned || result == nullptr || *result == *returned)
          next.emplace_back(number_of(outcome["state"]));
      }
      answers[i] = Value::array(std::move(next));
    }
    return answers;
  }

  ShownStep show(uint32_t state, std::optional<uint32_t> call) override {
    ShownStep shown{.state = states_[state].to_json()};
    if (!call) return shown;
    const StepQuestion question{state, *call};
    const Value outcomes = outcomes_of({&question, 1}).front();
    for (const Value& outcome : outcomes.as_array())
      if (const Value* result = member_if_present(outcome, "result"))
        shown.results.push_back(result->normalized().to_json());
    return shown;
  }

  uint64_t bytes() const override { return bytes_; }

 private:
  struct Hash {
    size_t operator()(const Value& value) const { return value.hash(); }
  };

  Value::Array outcomes_of(std::span<const StepQuestion> questions) {
    std::string lines;
    for (const auto [state, call] : questions) {
      lines += fmt::format(R"({{"ask":"step","f":{},"value":{},"state":{}}})",
                           Value(calls_[call].f).to_json(), calls_[call].value.to_json(),
                           states_[state].to_json());
      lines += '\n';
    }
    Value::Array answers =
        answer_or_abandon(program_.ask_lines(lines, questions.size(), Effort::kSmall));
    const auto has_state = [](const Value& one) { return member_if_present(one, "state"); };
    for (Value& answer : answers) {
      Value outcomes = answer["outcomes"];
      if (!outcomes.is_array() || !std::ranges::all_of(outcomes.as_array(), has_state))
        reject_answer(program_, R"({"outcomes": [{"state": ..., "result": ...}, ...]})", answer);
      answer = std::move(outcomes);
    }
    return answers;
  }

  int64_t number_of(const Value& state) {
    constexpr uint64_t kEntryBytes = 100;
    const auto [entry, is_new] = numbers_.try_emplace(state, std::ssize(states_));
    if (is_new) {
      states_.push_back(state);
      bytes_ += kEntryBytes + (state.is_string() ? state.as_text().size() : state.heap_bytes());
    }
    return entry->second;
  }

  WorkloadProgram& program_;
  const std::vector<ProgramCall>& calls_;
  Value::Array states_;
  std::unordered_map<Value, int64_t, Hash> numbers_;
  uint64_t bytes_ = 0;
};

}  // namespace

std::unique_ptr<StepSource> StepSource::of(WorkloadProgram& program,
                                           const std::vector<ProgramCall>& calls) {
  if (program.traits().keeps_states) return std::make_unique<HandleSource>(program, calls);
  return std::make_unique<JsonSource>(program, calls);
}

void reject_answer(WorkloadProgram& program, std::string_view expected, const Value& found) {
  program.fail_with_answer(expected, found);
  throw Abandon::kFailed;
}

}  // namespace assay::own_workload
