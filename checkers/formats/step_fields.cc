#include "checkers/formats/step_fields.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/formats/foreign_fields.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/history/txn_steps.h"

namespace assay {

StepFields::StepFields(const RecordMapping& mapping, const ReadOptions& options)
    : options_(options), step_(mapping.of_steps(), ReadFor::kBuiltInModel) {}

Value StepFields::step_name() const {
  const Value name = plain_word(renamed_by(options_, key_named(step_[FieldRole::kName])).text());
  if (name == Value("get")) return "r";
  return name == Value("put") || name == Value("set") ? Value("w") : name;
}

std::optional<JsonError> StepFields::convert(Value& steps) {
  using enum FieldRole;
  if (!steps.is_array() || !std::ranges::all_of(steps.as_array(), &Value::is_object))
    return std::nullopt;
  Value::Array all = steps.as_array();
  for (Value& step : all) {
    step_.sort(step.as_object());
    const Value plain = Value::array({step_name(), step_[kKey], step_[kValue]});
    // Any other field could say that the step failed, or found no key.
    const bool has_more =
        !step_.rest().empty() ||
        std::ranges::any_of(std::array{kInput, kOutput, kType, kError},
                            [&](FieldRole role) { return !step_[role].is_null(); });
    if (has_more || !step_kind(plain) || step_[kKey].is_null())
      return JsonError{
          1, "a step with only r, w or append as its name, a key and a value",
          fmt::format("{:.100}; {}, or step.ignore=FIELD", step.to_json(), kStepAdvice)};
    step = plain;
  }
  steps = Value::array(std::move(all));
  return std::nullopt;
}

}  // namespace assay
