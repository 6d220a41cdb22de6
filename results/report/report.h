// Report: what every form of a report is made from: (History, Verdict, RunInfo) and what is counted
// and found in them once. The forms are html.h, text.h, json.h, junit.h and markdown.h.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "checkers/checker.h"
#include "results/report/crashes.h"
#include "results/report/digest.h"
#include "results/report/headline.h"
#include "results/report/list_divergence.h"
#include "results/measure/requirement.h"
#include "results/files/run_info.h"

namespace assay {

// Refers to what it was made of, which must outlive it. Immutable: any number of threads may
// render.
struct Report {
  Report(const History& history, const Verdict& verdict, const RunInfo& info);
  Report(History&&, const Verdict&, const RunInfo&) = delete;

  const History& history;
  const Verdict& verdict;
  const RunInfo& info;
  const report::Digest digest;
  const report::Headline headline;
  const report::Evidence evidence;
  const report::Found witness;
  const std::vector<Operation> witness_operations;  // those of the witness that are there
  const RequirementResults requirements = check_requirements(history);
  const std::vector<report::NodeCrash> crashes = report::find_crashes(history);
  const std::vector<std::pair<std::string, std::string>> scope;
  const std::optional<report::ListDivergence> divergence = report::find_divergence(history, witness_operations);
};

}  // namespace assay
