#include "checkers/formats/side_steps.h"

#include "checkers/base/formatting.h"
#include "checkers/formats/elle_forms.h"
#include "checkers/formats/foreign_fields.h"
#include "checkers/history/message_calls.h"

namespace assay {

bool SideSteps::takes(const Op& line, Place place) {
  if (line.type == OpType::kInvoke) invoked_.insert(line.f);
  if (line.type != OpType::kInfo || invoked_.contains(line.f) || is_known_operation(line.f) ||
      is_message_call(line.f) || looks_like_steps(line.value))
    return false;
  ++steps_.try_emplace({line.process.id, line.f}, Step{place}).first->second.lines;
  return true;
}

Result<void> SideSteps::finish(HistoryCollector& collector) const {
  std::unordered_set<Symbol> named;
  for (const auto& [id, step] : steps_) {
    const auto [process, name] = id;
    if (step.lines % 2 != 0 || invoked_.contains(name))
      return collector.error(
          step.first,
          fmt::format(
              "expected an invocation of {:.60} by process {} before this completion, found none",
              Value(name).to_json(), process));
    if (named.insert(name).second)
      collector.warn(
          fmt::format("{:.60} has only pairs of info lines, as on line {}, and was skipped",
                      Value(name).to_json(), step.first.line));
  }
  return {};
}

}  // namespace assay
