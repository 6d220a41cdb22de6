#include "harness/calibrate/likely_runs.h"

#include <algorithm>

#include "checkers/base/json_text.h"

namespace assay {

std::vector<std::string> likely_cases(const std::string& bug) {
  const Value lists = *parse_json(likely_case_files().front().second, "");
  std::vector<std::string> names;
  for (const Value& name : lists[lists[bug].is_array() ? bug : "default"].as_array())
    names.emplace_back(name.as_text());
  return names;
}

std::vector<PlannedRun> likely_runs(const Suite& suite, const std::vector<std::string>& cases,
                                    const std::vector<CertificateCell>& control) {
  std::vector<PlannedRun> runs;
  for (const std::string& name : cases)
    for (const PlannedRun& run : suite.cells) {
      const auto record = std::ranges::find(control, run.cell.id, &CertificateCell::id);
      if (run.cell.id != name || record == control.end() || record->status() != Status::kValid)
        continue;
      runs.emplace_back(run).need = Need::kRequired;
    }
  return runs;
}

}  // namespace assay
