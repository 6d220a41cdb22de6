#include "results/index/suites.h"

#include <algorithm>
#include <filesystem>
#include <span>

namespace assay {
namespace {

std::span<const Value> elements_of(const Value& array) {
  return array.is_array() ? std::span<const Value>(array.as_array()) : std::span<const Value>();
}

void fold_shards(const std::vector<SuiteLinks>& links, std::vector<IndexEntry>& certificates) {
  std::set<std::string> shards, merged;
  for (const IndexEntry& entry : certificates)
    if (entry.is_shard) shards.insert(entry.folder);
  for (size_t i = 0; i < certificates.size(); ++i) {
    if (certificates[i].is_shard) continue;
    for (const std::string& suite : links[i].suites) {
      if (!shards.contains(suite)) continue;
      certificates[i].shards.push_back(suite);
      merged.insert(suite);
    }
  }
  std::erase_if(certificates,
                [&](const IndexEntry& entry) { return merged.contains(entry.folder); });
  for (IndexEntry& entry : certificates) {
    // A shard lacks the test cases of the others, so it is vacuous at best.
    if (!entry.is_shard || entry.state != EntryState::kVacuous) continue;
    entry.state = EntryState::kUnfinished;
    entry.reason = "a part of a suite that has not been merged: `assay merge` gives the verdict";
  }
}

}  // namespace

void add_failure_status(FailureStatuses& statuses, std::string_view fingerprint,
                        std::string_view status) {
  for (const auto known : {FailureStatus::kNew, FailureStatus::kExpired, FailureStatus::kKnown})
    if (status == failure_status_name(known)) statuses.emplace(fingerprint, known);
}

void take_failure_statuses(const FailureStatuses& statuses, IndexEntry& run) {
  for (const std::string& name : run.fingerprints) {
    // An earlier release recorded "isolation" for what is now "isolation/G1a".
    auto found = statuses.find(name);
    if (found == statuses.end()) found = statuses.find(name.substr(0, name.rfind('/')));
    if (found != statuses.end()) run.statuses[name] = found->second;
  }
}

SuiteLinks read_suite_links(const Value& certificate, IndexEntry& entry) {
  std::map<std::string_view, FailureStatuses> by_test_case;
  for (const Value& group : elements_of(certificate["failures"])) {
    const std::string_view name = group.text_or("fingerprint", "");
    add_failure_status(entry.statuses, name, group.text_or("status", ""));
    for (const Value& id : elements_of(group["runs"]))
      if (id.is_string())
        add_failure_status(by_test_case[id.as_text()], name, group.text_or("status", ""));
  }
  SuiteLinks links;
  const auto link = [&](const Value& attempt) {
    const std::string_view relative = attempt.text_or("run_folder", "");
    if (relative.empty()) return;
    const auto run = (std::filesystem::path(entry.folder) / relative).lexically_normal();
    links.suites.insert(run.parent_path().parent_path());
    const auto failed = by_test_case.find(attempt.text_or("id", ""));
    if (failed != by_test_case.end()) links.failed_runs[run] = failed->second;
  };
  for (const Value& test_case : elements_of(certificate["cells"])) {
    link(test_case);
    for (const Value& attempt : elements_of(test_case["earlier_attempts"])) link(attempt);
  }
  return links;
}

void link_suites(const std::vector<SuiteLinks>& links, ResultIndex& index) {
  std::map<std::string, const FailureStatuses*> by_run;
  for (size_t i = 0; i < links.size(); ++i) {
    // The merge has the last word: its shards may have run without the known failures.
    for (const auto& [run, statuses] : links[i].failed_runs)
      if (!index.certificates[i].is_shard || !by_run.contains(run)) by_run[run] = &statuses;
  }
  for (IndexEntry& run : index.runs)
    if (const auto found = by_run.find(run.folder); found != by_run.end())
      take_failure_statuses(*found->second, run);
  std::map<std::string, std::string> labels;  // by the folder of a suite's runs
  for (const IndexEntry& suite : index.certificates)
    if (suite.is_labelled) labels[suite.folder + "/runs"] = suite.version;
  for (IndexEntry& run : index.runs)
    if (const auto label = labels.find(run.folder.substr(0, run.folder.rfind('/')));
        label != labels.end() && !run.negative_control)
      run.version = label->second;
  fold_shards(links, index.certificates);
}

}  // namespace assay
