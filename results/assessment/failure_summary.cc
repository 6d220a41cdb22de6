#include "results/assessment/failure_summary.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "results/assessment/exposure.h"
#include "results/assessment/failures.h"
#include "results/files/json_lists.h"
#include "results/report/markup.h"

namespace assay {
namespace {

// A failure without a trigger of its own may be another symptom of one that has. A wrong trigger
// fails a later night, whereas an entry without one would excuse other bugs.
Triggers triggers_to_propose(const Failure& failure, std::span<const RunEvidence> its_runs,
                             std::span<const Failure> all) {
  if (failure.cause.presumed) return failure.cause.presumed->triggers;
  for (const Failure& other : all) {
    const Triggers triggers = other.cause.presumed.value_or(Hypothesis{}).triggers;
    const auto has_met_them = [&](const RunEvidence& run) {
      return run.control_for || std::ranges::all_of(run.findings, [&](const RunFinding& finding) {
               return meets_any(exposures_before(run, finding.time), triggers);
             });
    };
    if (std::ranges::all_of(its_runs, has_met_them)) return triggers;
  }
  return {};
}

// A bug harms more keys in one run than in another, but far more point to another bug. Zero if no
// check has named a key.
int64_t keys_to_allow(const KnownFailure& entry, std::span<const RunEvidence> runs) {
  constexpr int64_t kFactor = 5, kLeast = 20;
  const KnownFailures listed{{entry}};
  int64_t most = 0;
  for (const RunEvidence& run : runs)
    for (const RunFinding& finding : run.findings)
      if (!run.control_for && is_known(finding, run, listed)) most = std::max(most, finding.keys);
  return most == 0 ? 0 : std::max(kLeast, most * kFactor);
}

// Only the run that seeks the trigger will meet it, and the bug may show there in many ways.
std::optional<KnownFailure> entry_of_failure(const Failure& failure,
                                             std::span<const Failure> failures,
                                             std::span<const RunEvidence> all,
                                             const KnownFailures& known) {
  std::vector<RunEvidence> runs;
  for (const RunEvidence& run : all) {
    if (run.findings.empty()) continue;
    // A consequence has the fingerprint of its cause, and would excuse that failure too.
    std::erase_if(runs.emplace_back(run).findings, [&](const RunFinding& finding) {
      return finding.consequence || std::ranges::count(failure.symptoms, symptom_of(finding)) == 0;
    });
  }
  auto entry = proposed_entry(runs, known);
  if (entry) entry->triggers = triggers_to_propose(failure, runs, failures);
  if (!entry || entry->triggers.empty()) return entry;
  entry->faults.clear();
  entry->secondary = {"*"};
  const auto first = std::ranges::find_if(runs, [](const RunEvidence& run) {
    return !run.findings.empty() && !run.control_for && !run.purpose.control_run &&
           !run.purpose.repeats_failure;
  });
  if (first == runs.end()) return entry;
  const std::string& id = first->name;
  entry->seek = id.substr(0, std::min(id.find(".round"), id.find(kSecondChanceSuffix)));
  return entry;
}

}  // namespace

const char* failure_status_name(FailureStatus status) {
  constexpr const char* kStatusNames[] = {"new", "expired", "known", "no longer seen"};
  return kStatusNames[static_cast<size_t>(status)];
}

FailureSummary summarize_failures(std::span<const RunEvidence> runs, const KnownFailures& known) {
  std::map<std::pair<std::string, const KnownFailure*>, FailureGroup> seen;
  std::set<const KnownFailure*> used;
  for (const RunEvidence& run : runs) {
    std::set<const FailureGroup*> of_run;
    for (const RunFinding& finding : run.findings) {
      if (run.control_for || finding.consequence) continue;
      const KnownFailure* entry = entry_for(finding, run, known);
      const std::string& name =
          entry != nullptr && entry->symptoms.empty() ? entry->fingerprint : finding.fingerprint;
      FailureGroup& group = seen[{name, entry}];
      if (entry != nullptr) {
        used.insert(entry);
        group.entry = *entry;
        group.status = entry->expired ? FailureStatus::kExpired : FailureStatus::kKnown;
      }
      group.entry.fingerprint = name;
      if (name != finding.fingerprint &&
          std::ranges::count(group.covered, finding.fingerprint) == 0)
        group.covered.push_back(finding.fingerprint);
      if (of_run.insert(&group).second && (group.runs.empty() || !run.purpose.is_diagnostic()))
        group.runs.push_back({run.name, run.run_folder, finding.witness});
    }
  }
  for (const KnownFailure& entry : known.entries)
    if (!used.contains(&entry))
      seen[{entry.fingerprint, &entry}] = {FailureStatus::kNoLongerSeen, entry};
  FailureSummary summary;
  for (auto& [name, group] : seen) summary.push_back(std::move(group));
  std::ranges::stable_sort(summary, {}, &FailureGroup::status);
  const std::vector<Failure> failures = group_failures(runs, known);
  for (const Failure& failure : failures) {
    auto entry = entry_of_failure(failure, failures, runs, known);
    if (!entry) continue;
    entry->max_keys = keys_to_allow(*entry, runs);
    const auto group = std::ranges::find(
        summary, entry->fingerprint, [](const FailureGroup& one) { return one.entry.fingerprint; });
    if (group != summary.end())
      group->proposal += (group->proposal.empty() ? "" : ", ") + entry_text(*entry);
  }
  return summary;
}

std::string coarse_entry_warning(const FailureGroup& group) {
  if (group.covered.empty()) return "";
  return fmt::format(
      R"(the entry {} also covered {}; with "symptoms" it matches only what it lists)",
      group.entry.fingerprint, fmt::join(group.covered, ", "));
}

std::string failures_text(const FailureSummary& summary) {
  std::string text = summary.empty() ? "" : "failures by fingerprint:\n";
  const auto add = [&](const std::string& line) { text += "  " + report::printable(line) + "\n"; };
  for (const FailureGroup& group : summary) {
    const auto& [status, entry, runs, covered, proposal] = group;
    add(fmt::format("{}: {}", failure_status_name(status), entry.fingerprint));
    if (!runs.empty())
      add(fmt::format("  {}, first: {}", report::counted(std::ssize(runs), "run", "runs"),
                      runs.front().name));
    if (status != FailureStatus::kNew) add("  reason: " + entry.reason);
    if (!proposal.empty()) add("for --known-failures, if this is one bug: [" + proposal + "]");
    if (!entry.expires.empty()) add("  last day: " + entry.expires);
    if (!covered.empty()) add("  warning: " + coarse_entry_warning(group));
  }
  return text;
}

Value failures_to_value(const FailureSummary& summary) {
  Value::Array groups;
  for (const auto& [status, entry, runs, covered, proposal] : summary) {
    Value::Array names;
    for (const FailedRun& run : runs) names.emplace_back(run.name);
    groups.push_back(Value::object({{Symbol("fingerprint"), Value(entry.fingerprint)},
                                    {Symbol("status"), Value(failure_status_name(status))},
                                    {Symbol("reason"), Value(entry.reason)},
                                    {Symbol("expires"), Value(entry.expires)},
                                    {Symbol("runs"), Value::array(std::move(names))},
                                    {Symbol("covered"), list_to_value(covered)},
                                    {Symbol("proposed_entry"), Value(proposal)}}));
  }
  return Value::array(std::move(groups));
}

}  // namespace assay
