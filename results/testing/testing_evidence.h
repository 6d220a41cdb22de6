// Verdicts and evidence for tests.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "results/assessment/assess.h"

namespace assay::testing_evidence {

// A check that failed, at a path such as "durable" or "watch/reliable".
inline Verdict violation(const std::string& path, Anomaly anomaly = {},
                         Word word = Word::kInvalid) {
  const size_t slash = path.find('/');
  Verdict leaf{.name = path.substr(slash == std::string::npos ? 0 : slash + 1),
               .safety = word == Word::kInvalid ? Safety::kInvalid : Safety::kValid,
               .progress = word == Word::kBlocked ? Progress::kBlocked : Progress::kNotDue,
               .reason = "witness of " + path,
               .anomalies = {std::move(anomaly)}};
  if (slash == std::string::npos) return leaf;
  Verdict checker{.name = path.substr(0, slash)};
  checker.add(std::move(leaf));
  return checker;
}

inline Verdict run_with(const std::vector<Verdict>& checks) {
  Verdict run{.name = "run"};
  run.add({.name = "stats"});
  for (const Verdict& check : checks) run.add(check);
  return run;
}

// A run in which every check passes and every required fault takes effect.
inline RunEvidence passing(std::string name = "passing") {
  RunEvidence run{.completion = Status::kValid, .name = std::move(name), .operations = 100};
  for (const GuaranteeInfo& info : all_guarantees())
    run.purpose.checks.merge(usual_checks(info.guarantee));
  for (const std::string& check : run.purpose.checks) run.checks[check] = "";
  for (const FaultEffect fault : kRequiredFaults) {
    run.purpose.faults.insert(fault);
    run.faults.push_back({std::string(required_fault_name(fault)), fault, 2, 2, seconds(1)});
  }
  return run;
}

inline RunEvidence failing(const Verdict& check, std::string name = "failing") {
  RunEvidence run = passing(std::move(name));
  run.findings = findings_of(run_with({check}));
  return run;
}

inline GuaranteeResult row_of(const Conclusion& conclusion, Guarantee guarantee) {
  const auto row = std::ranges::find(conclusion.guarantees, guarantee, &GuaranteeResult::guarantee);
  return row == conclusion.guarantees.end() ? GuaranteeResult{.status = Status::kNotRun} : *row;
}

// The ids of the guarantees with a status, separated by spaces.
inline std::string ids_with(const Conclusion& conclusion, Status status) {
  std::string ids;
  for (const GuaranteeResult& row : conclusion.guarantees)
    if (row.status == status) ids.append(ids.empty() ? "" : " ").append(info_of(row.guarantee).id);
  return ids;
}

}  // namespace assay::testing_evidence
