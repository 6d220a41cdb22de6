#include "results/assessment/failure_summary.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "results/assessment/proposals.h"
#include "results/report/markup.h"

namespace assay {
namespace {

// The cause stands for its consequences, unless only one of the two is known.
bool goes_with_its_cause(const RunFinding& finding, const RunEvidence& run,
                         const KnownFailures& known) {
  return finding.consequence && std::ranges::any_of(run.findings, [&](const RunFinding& cause) {
           return !cause.consequence && cause.fingerprint == finding.fingerprint &&
                  is_known(cause, run, known) == is_known(finding, run, known);
         });
}

// Also outside its limits, because nobody should then be told to remove the entry.
bool was_seen(const KnownFailure& entry, std::span<const RunEvidence> runs) {
  return std::ranges::any_of(runs, [&](const RunEvidence& run) {
    return !run.control_for && std::ranges::any_of(run.findings, [&](const RunFinding& finding) {
      return is_symptom_of(entry, finding.name());
    });
  });
}

}  // namespace

const char* failure_status_name(FailureStatus status) {
  constexpr const char* kStatusNames[] = {"new", "expired", "known", "no longer seen"};
  return kStatusNames[static_cast<size_t>(status)];
}

FailureSummary summarize_failures(std::span<const RunEvidence> runs, const KnownFailures& known) {
  std::map<std::pair<std::string, const KnownFailure*>, FailureGroup> seen;
  for (const RunEvidence& run : runs) {
    std::set<const FailureGroup*> of_run;
    for (const RunFinding& finding : run.findings) {
      if (run.control_for || goes_with_its_cause(finding, run, known)) continue;
      const KnownFailure* entry = entry_for(finding, run, known);
      FailureGroup& group = seen[{finding.name(), entry}];
      if (entry != nullptr) {
        group.entry = *entry;
        group.status = entry->expired ? FailureStatus::kExpired : FailureStatus::kKnown;
      } else if (group.why_new.empty()) {
        group.why_new = why_not_listed(finding, run, known);
      }
      group.entry.fingerprint = finding.name();
      if (of_run.insert(&group).second && (group.runs.empty() || !run.purpose.is_diagnostic()))
        group.runs.push_back({run.name, run.run_folder, finding.witness});
    }
  }
  for (const KnownFailure& entry : known.entries)
    if (!was_seen(entry, runs))
      seen[{entry.fingerprint, &entry}] = {FailureStatus::kNoLongerSeen, entry};
  FailureSummary summary;
  for (auto& [name, group] : seen) summary.push_back(std::move(group));
  std::ranges::stable_sort(summary, {}, &FailureGroup::status);
  for (const auto& [name, entry] : propose_entries(runs, known)) {
    const auto group = std::ranges::find(
        summary, name, [](const FailureGroup& one) { return one.entry.fingerprint; });
    if (group != summary.end())
      group->proposal += (group->proposal.empty() ? "" : ", ") + entry_text(entry);
  }
  return summary;
}

std::string failures_text(const FailureSummary& summary) {
  std::string text = summary.empty() ? "" : "failures by fingerprint:\n";
  const auto add = [&](const std::string& line) { text += "  " + report::printable(line) + "\n"; };
  for (const FailureGroup& group : summary) {
    const auto& [status, entry, runs, why_new, proposal] = group;
    add(fmt::format("{}: {}", failure_status_name(status), entry.fingerprint));
    if (!runs.empty())
      add(fmt::format("  {}, first: {}", report::counted(std::ssize(runs), "run", "runs"),
                      runs.front().name));
    if (status != FailureStatus::kNew) add("  reason: " + entry.reason);
    if (!why_new.empty()) add("  " + why_new);
    if (!proposal.empty()) add("for --known-failures, if this is one bug: [" + proposal + "]");
    if (!entry.expires.empty()) add("  last day: " + entry.expires);
  }
  return text;
}

Value failures_to_value(const FailureSummary& summary) {
  Value::Array groups;
  for (const auto& [status, entry, runs, why_new, proposal] : summary) {
    Value::Array names;
    for (const FailedRun& run : runs) names.emplace_back(run.name);
    groups.push_back(Value::object({{Symbol("fingerprint"), Value(entry.fingerprint)},
                                    {Symbol("status"), Value(failure_status_name(status))},
                                    {Symbol("reason"), Value(entry.reason)},
                                    {Symbol("expires"), Value(entry.expires)},
                                    {Symbol("runs"), Value::array(std::move(names))},
                                    {Symbol("proposed_entry"), Value(proposal)}}));
  }
  return Value::array(std::move(groups));
}

}  // namespace assay
