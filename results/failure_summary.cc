#include "results/failure_summary.h"

#include <algorithm>
#include <map>

#include "checkers/history/formatting.h"
#include "results/report/markup.h"

namespace assay {

const char* failure_status_name(FailureStatus status) {
  constexpr const char* kStatusNames[] = {"new", "expired", "known", "no longer seen"};
  return kStatusNames[static_cast<size_t>(status)];
}

FailureSummary summarize_failures(const std::vector<FailedRun>& runs, const KnownFailures& known) {
  std::map<std::string, std::vector<FailedRun>> seen;
  for (const FailedRun& run : runs)
    for (const std::string& name : run.fingerprints) seen[name].push_back(run);
  FailureSummary summary;
  for (const auto& [name, where] : seen) {
    FailureGroup group{.entry = {.fingerprint = name}, .runs = where};
    if (const KnownFailure* entry = known.find(name)) {
      group.entry = *entry;
      group.status = entry->expired ? FailureStatus::kExpired : FailureStatus::kKnown;
    }
    summary.push_back(std::move(group));
  }
  for (const KnownFailure& entry : known.entries)
    if (!seen.contains(entry.fingerprint))
      summary.push_back({.status = FailureStatus::kNoLongerSeen, .entry = entry});
  std::ranges::stable_sort(summary, {}, &FailureGroup::status);
  return summary;
}

std::string failures_text(const FailureSummary& summary) {
  std::string text = summary.empty() ? "" : "failures by fingerprint:\n";
  const auto add = [&](const std::string& line) { text += "  " + report::printable(line) + "\n"; };
  for (const auto& [status, entry, runs] : summary) {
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
    for (const FailedRun& run : runs)
      if (status == FailureStatus::kKnown && !run.fully_checked)
        add("  still fails because it was not fully checked: " + run.name);
  }
  return text;
}

// Users' text cannot close the fence, because it never starts a line.
std::string failures_markdown(const FailureSummary& summary) {
  return summary.empty() ? "" : fmt::format("\n```\n{}```\n\n", failures_text(summary));
}

Value failures_to_value(const FailureSummary& summary) {
  Value::Array groups;
  for (const auto& [status, entry, runs] : summary) {
    Value::Array names;
    for (const FailedRun& run : runs) names.emplace_back(run.name);
    groups.push_back(Value::object({{Symbol("fingerprint"), Value(entry.fingerprint)},
                                    {Symbol("status"), Value(failure_status_name(status))},
                                    {Symbol("reason"), Value(entry.reason)},
                                    {Symbol("expires"), Value(entry.expires)},
                                    {Symbol("runs"), Value::array(std::move(names))}}));
  }
  return Value::array(std::move(groups));
}

}  // namespace assay
