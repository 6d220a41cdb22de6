#include "harness/calibrate/likely_runs.h"

#include <algorithm>

#include "checkers/base/json_text.h"
#include "harness/suite/recording/records.h"

namespace assay {

std::vector<std::string> likely_cases(const std::string& bug) {
  const Value lists = *parse_json(likely_case_files().front().second, "");
  std::vector<std::string> names;
  for (const Value& name : lists[lists[bug].is_array() ? bug : "default"].as_array())
    names.emplace_back(name.as_text());
  return names;
}

std::vector<SuiteCell> likely_runs(const Suite& suite, const std::vector<std::string>& cases,
                                   const std::vector<CertificateCell>& control,
                                   const std::string& control_folder) {
  std::vector<SuiteCell> runs;
  for (const std::string& name : cases)
    for (const SuiteCell& first : suite.cells) {
      const bool holds_it =
          first.name == name || first.cell.id == name || first.purpose.packed.contains(name);
      const auto record = std::ranges::find(control, first.cell.id, &CertificateCell::id);
      if (!holds_it || !first.runs_beside.empty() || record == control.end() ||
          record->status() != Status::kValid ||
          std::ranges::count(runs, first.cell.id, [](const auto& run) { return run.cell.id; }) > 0)
        continue;
      for (SuiteCell cell : suite.cells) {
        if (cell.cell.id != first.cell.id && cell.runs_beside != first.cell.id) continue;
        cell.priority = CasePriority::kRequired;
        take_spec_as_run(*record, control_folder, cell.cell.spec);
        runs.push_back(std::move(cell));
      }
    }
  return runs;
}

}  // namespace assay
