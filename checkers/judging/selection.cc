#include "checkers/judging/selection.h"

#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/events/key_events.h"
#include "checkers/history/api_call.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

using CheckerList = std::vector<const Checker*>;

bool has_checker(const CheckerList& list, const Checker* checker) {
  return std::find(list.begin(), list.end(), checker) != list.end();
}

std::vector<std::string> all_checker_names() {
  std::vector<std::string> names;
  for (const Checker* checker : all_checkers()) names.emplace_back(checker->name());
  return names;
}

Result<CheckerList> applicable_checkers(const History& history,
                                        const std::vector<std::string>& names) {
  CheckerList list;
  for (const std::string& name : names) {
    const Checker* checker = find_checker(name);
    if (checker == nullptr) {
      return input_error(fmt::format("there is no checker {}: expected one of {}", name,
                                     fmt::join(all_checker_names(), ", ")));
    }
    if (!has_checker(list, checker) && checker->applies(history)) list.push_back(checker);
  }
  return list;
}

Result<std::vector<std::string>> extra_checker_names(const HistoryHeader& header) {
  const Value& list = header.raw["extra_checkers"];
  std::vector<std::string> names;
  if (list.is_null()) {
    // Older versions recorded a script's watches without naming their checker.
    if (header.workload == "script" && !claimed::own_revisions(header.raw))
      names.emplace_back("watch");
    if (names_workload(header) && claimed::read.stated(header.raw))
      names.emplace_back("fresh-reads");
    return names;
  }
  const auto is_name = [](const Value& name) { return name.is_string(); };
  if (!list.is_array() || !std::all_of(list.as_array().begin(), list.as_array().end(), is_name))
    return input_error("extra_checkers: expected an array of names, found " + list.to_json());
  for (const Value& name : list.as_array()) names.emplace_back(name.as_text());
  return names;
}

bool checks_results_of(const CheckerSelection& selection, const HistoryHeader& header,
                       Symbol operation) {
  const auto runs = [&](std::string_view name) {
    const Checker* checker = find_checker(name);
    return has_checker(selection.required, checker) || has_checker(selection.extra, checker);
  };
  if (runs("workload")) return true;
  if (operation == f::compact) return true;  // it has no result
  if (is_api_call(operation) || is_lease_call(operation)) return runs("api") || runs("lease");
  if (is_message_call(operation)) return runs(is_log_call(operation) ? "log" : "queue");
  if (operation == f::watch && runs("api")) return true;
  // The weak contract asks of watches only that their values were written.
  if (operation == f::watch)
    return runs(!claimed::own_revisions(header.raw) ? "watch" : "dirty-reads");
  if (is_multi_step(operation)) return runs("isolation");
  if (runs("linearizable") || runs("fresh-reads")) return true;
  return has_key_events(operation) &&
         (runs("version-order") || runs("dirty-reads") || runs("snapshot-reads"));
}

void note_unchecked_operations(const History& history, CheckerSelection& selection) {
  std::map<std::string_view, size_t> answered;
  for (size_t id = 0; id < history.size(); ++id) {
    if (history[id].type() == OpType::kOk) ++answered[history[id].f().text()];
  }
  for (const auto& [name, count] : answered) {
    if (checks_results_of(selection, history.header(), Symbol(name))) continue;
    selection.unchecked.push_back(fmt::format("no checker of this run covers {} ({})", name,
                                              counted(count, "operation", "operations")));
  }
}

}  // namespace

Result<CheckerSelection> select_checkers(const History& history,
                                         const std::vector<std::string>& names) {
  const HistoryHeader& header = history.header();
  const std::vector<std::string>& named = names.empty() ? header.checkers : names;
  auto required = applicable_checkers(history, named.empty() ? all_checker_names() : named);
  if (!required) return required.error();
  CheckerSelection selection{.required = std::move(*required)};
  for (const Checker* checker : selection.required) {
    if (auto accepted = checker->accepts(history); !accepted) return accepted.error();
  }
  if (!names.empty()) return selection;
  // Without a workload, only the check of the model says whether anything was tested.
  if (named.empty() && header.workload.empty() && !invariant_model_of(history)) {
    selection.optional = selection.required;
    std::erase(selection.optional, find_checker("linearizable"));
    std::erase(selection.optional, find_checker("isolation"));
    std::erase(selection.optional, find_checker("non-vacuity"));
  }

  const auto extra_names = extra_checker_names(header);
  if (!extra_names) return extra_names.error();
  const auto extra = applicable_checkers(history, *extra_names);
  if (!extra) return extra.error();
  for (const Checker* checker : *extra) {
    if (has_checker(selection.required, checker)) continue;
    if (const auto accepted = checker->accepts(history); accepted) {
      selection.extra.push_back(checker);
    } else {
      selection.unchecked.push_back(fmt::format("{} cannot check this history: {}", checker->name(),
                                                accepted.error().message));
    }
  }
  // A header without the list asks for its `checkers` alone, as `names` would.
  if (!header.raw["extra_checkers"].is_null()) note_unchecked_operations(history, selection);
  return selection;
}

}  // namespace assay
