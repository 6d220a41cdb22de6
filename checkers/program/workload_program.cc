#include "checkers/program/workload_program.h"

#include "checkers/history/formatting.h"

namespace assay {

Result<Value> WorkloadProgram::ask(std::string_view request, Value::Object members) {
  if (failure_) return *failure_;
  members.emplace(members.begin(), Symbol("ask"), request);
  const Value whole = Value::object(std::move(members));
  Result<Value> answer = exchange(whole);
  if (!answer)
    return fail(fmt::format("failed at {:.200}: {}", whole.to_json(), answer.error().message));
  return answer;
}

Error WorkloadProgram::fail(const std::string& why) {
  if (!failure_) failure_ = environment_error("the workload program " + why);
  return *failure_;
}

Error WorkloadProgram::fail_with_answer(std::string_view expected, const Value& found) {
  return fail(
      fmt::format("answered wrongly: expected {}, found {:.200}", expected, found.to_json()));
}

}  // namespace assay
