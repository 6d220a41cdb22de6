#include "checkers/program/workload_program.h"

#include "checkers/base/formatting.h"

namespace assay {

const ProgramTraits& WorkloadProgram::traits() {
  if (traits_) return *traits_;
  const auto answer = ask("describe");
  if (!answer) return traits_.emplace();
  const auto says = [&](const char* member) { return answer->bool_or(member, false); };
  traits_ = {.has_model = says("step"),
             .has_check = says("check"),
             .keeps_states = says("handles"),
             .proposes_orders = says("handles") && says("search"),
             .sees_results = says("handles") && says("sees_results"),
             .sees_earlier = says("sees_earlier"),
             .shares_keys = says("shared_keys") || says("partition"),
             .partitions = says("partition"),
             .words_calls = says("word"),
             .initial = (*answer)["initial"]};
  if (const Value& names = (*answer)["observers"]; names.is_array())
    for (const Value& name : names.as_array())
      if (name.is_string()) traits_->observers.insert(name.as_symbol());
  return *traits_;
}

Result<Value> WorkloadProgram::ask(std::string_view request, Value::Object members, Effort effort) {
  members.emplace(members.begin(), Symbol("ask"), request);
  const auto answers = ask_lines(Value::object(std::move(members)).to_json() + "\n", 1, effort);
  if (!answers) return answers.error();
  return answers->front();
}

Result<Value::Array> WorkloadProgram::ask_lines(std::string_view lines, size_t count,
                                                Effort effort) {
  if (failure_) return *failure_;
  auto answers = exchange(lines, count, effort);
  if (answers || answers.error().over_memory_limit) return answers;
  return fail(answers.error().message);
}

Error WorkloadProgram::fail(const std::string& why) {
  if (!failure_) failure_ = environment_error("the workload program " + why);
  return *failure_;
}

Error WorkloadProgram::fail_with_answer(std::string_view expected, const Value& found) {
  return fail(
      fmt::format("answered wrongly: expected {}, found {:.200}", expected, found.to_json()));
}

void WorkloadProgram::adopt_failure_of(const WorkloadProgram& other) {
  if (!failure_) failure_ = other.failure_;
}

}  // namespace assay
