#include "results/failure_summary.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/history/formatting.h"
#include "results/json_lists.h"
#include "results/report/markup.h"

namespace assay {

const char* failure_status_name(FailureStatus status) {
  constexpr const char* kStatusNames[] = {"new", "expired", "known", "no longer seen"};
  return kStatusNames[static_cast<size_t>(status)];
}

const KnownFailure* entry_for(const RunFinding& finding, const KnownFailures& known) {
  const KnownFailure* exact = known.find(finding.fingerprint);
  const KnownFailure* coarse = known.find(finding.released);
  return exact == nullptr || (exact->expired && coarse != nullptr) ? coarse : exact;
}

FailureSummary summarize_failures(std::span<const RunEvidence> runs, const KnownFailures& known) {
  std::map<std::string, FailureGroup> seen;
  for (const RunEvidence& run : runs) {
    std::set<std::string> of_run;
    for (const RunFinding& finding : run.findings) {
      if (run.control_for || finding.consequence) continue;
      const KnownFailure* entry = entry_for(finding, known);
      const std::string& name = entry != nullptr ? entry->fingerprint : finding.fingerprint;
      FailureGroup& group = seen[name];
      group.entry = entry != nullptr ? *entry : KnownFailure{.fingerprint = name};
      if (entry != nullptr)
        group.status = entry->expired ? FailureStatus::kExpired : FailureStatus::kKnown;
      if (name != finding.fingerprint &&
          std::ranges::count(group.covered, finding.fingerprint) == 0)
        group.covered.push_back(finding.fingerprint);
      if (of_run.insert(name).second)
        group.runs.push_back({run.name, run.run_folder, finding.witness});
    }
  }
  for (const KnownFailure& entry : known.entries)
    seen.try_emplace(entry.fingerprint, FailureGroup{FailureStatus::kNoLongerSeen, entry});
  FailureSummary summary;
  for (auto& [name, group] : seen) summary.push_back(std::move(group));
  std::ranges::stable_sort(summary, {}, &FailureGroup::status);
  return summary;
}

std::string coarse_entry_warning(const FailureGroup& group) {
  if (group.covered.empty()) return "";
  return fmt::format(
      "warning: the entry {} also covered {}; list those instead, so that it hides no other bug",
      group.entry.fingerprint, fmt::join(group.covered, ", "));
}

std::string failures_text(const FailureSummary& summary) {
  std::string text = summary.empty() ? "" : "failures by fingerprint:\n";
  const auto add = [&](const std::string& line) { text += "  " + report::printable(line) + "\n"; };
  for (const FailureGroup& group : summary) {
    const auto& [status, entry, runs, covered] = group;
    add(fmt::format("{}: {}", failure_status_name(status), entry.fingerprint));
    if (!runs.empty())
      add(fmt::format("  {}, first: {}", report::counted(std::ssize(runs), "run", "runs"),
                      runs.front().name));
    if (status == FailureStatus::kNew) {
      add(fmt::format(R"(  for --known-failures: {{"fingerprint": {}, "reason": "not triaged"}})",
                      Value(entry.fingerprint).to_json()));
    } else {
      add("  reason: " + entry.reason);
    }
    if (!entry.expires.empty()) add("  last day: " + entry.expires);
    if (!covered.empty()) add("  " + coarse_entry_warning(group));
  }
  return text;
}

// Users' text cannot close the fence, because it never starts a line.
std::string failures_markdown(const FailureSummary& summary) {
  return summary.empty() ? "" : fmt::format("\n```\n{}```\n\n", failures_text(summary));
}

Value failures_to_value(const FailureSummary& summary) {
  Value::Array groups;
  for (const auto& [status, entry, runs, covered] : summary) {
    Value::Array names;
    for (const FailedRun& run : runs) names.emplace_back(run.name);
    groups.push_back(Value::object({{Symbol("fingerprint"), Value(entry.fingerprint)},
                                    {Symbol("status"), Value(failure_status_name(status))},
                                    {Symbol("reason"), Value(entry.reason)},
                                    {Symbol("expires"), Value(entry.expires)},
                                    {Symbol("runs"), Value::array(std::move(names))},
                                    {Symbol("covered"), list_to_value(covered)}}));
  }
  return Value::array(std::move(groups));
}

}  // namespace assay
