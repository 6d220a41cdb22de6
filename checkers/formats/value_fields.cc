#include "checkers/formats/value_fields.h"

#include <algorithm>
#include <span>

#include "checkers/base/formatting.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/history/changed_lines.h"

namespace assay {
namespace {

constexpr std::string_view kArgumentFields[] = {"input", "argument", "arg", "args", "val", "v"};
constexpr std::string_view kResultFields[] = {"result", "output", "retval", "res",
                                              "ret",    "out",    "val",    "v"};

class OtherField {
 public:
  explicit OtherField(std::span<const std::string_view> names) : names_(names) {}

  void note(const Value& extra) {
    if (!extra.is_object()) return;
    const auto lower = [](unsigned char c) { return std::tolower(c); };
    for (const auto& member : extra.as_object()) {
      const auto found = std::ranges::find_if(names_, [&](std::string_view name) {
        return std::ranges::equal(member.first.text(), name, {}, lower);
      });
      if (found == names_.end() || member.second.is_null()) continue;
      field_ = member.first;
      names_ = {names_.begin(), found};  // only a likelier name can replace it
    }
  }

  // Nothing unless it replaces "value".
  Symbol choose(History& history, std::string_view role, bool (*has_value)(const Operation&)) {
    if (field_.empty()) return {};
    for (size_t id = 0; id < history.size(); ++id) {
      if (!has_value(history[id])) continue;
      history.header().reading->passed_over.emplace_back(role, field_);
      return {};
    }
    history.warn(fmt::format("the model gets each {} from {:?}", role, field_.text()));
    std::erase(history.header().reading->unused, field_);
    return field_;
  }

 private:
  std::span<const std::string_view> names_;
  Symbol field_;
};

}  // namespace

Result<History> with_values_from_other_fields(History history) {
  OtherField arguments(kArgumentFields), results(kResultFields);
  for (size_t id = 0; id < history.size(); ++id) {
    arguments.note(history[id].invoke_extra());
    if (history[id].type() == OpType::kOk) results.note(history[id].return_extra());
  }
  const Symbol argument = arguments.choose(
      history, "input", [](const Operation& op) { return !op.argument().is_null(); });
  const Symbol result = results.choose(history, "output", [](const Operation& op) {
    return op.type() == OpType::kOk && !op.result().is_null() && op.result() != op.argument();
  });
  if (argument.empty() && result.empty()) return history;
  return with_changed_lines(history, [&](Op& line) {
    const Symbol field = line.type == OpType::kInvoke ? argument : result;
    if (line.process.is_client() && !field.empty()) line.value = line.extra[field.text()];
  });
}

}  // namespace assay
