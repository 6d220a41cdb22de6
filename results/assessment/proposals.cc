#include "results/assessment/proposals.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "results/assessment/failures.h"
#include "results/assessment/triage.h"

namespace assay {
namespace proposals {
namespace {

// What a few runs have in common is chance, and a limit drawn from it fails the next night.
constexpr size_t kRunsForALimit = 10;

using Occurrences = std::vector<Occurrence>;

Occurrences unlisted_findings(std::span<const RunEvidence> runs, const KnownFailures& known) {
  Occurrences all;
  for (const RunEvidence& run : runs)
    for (const RunFinding& finding : run.findings)
      if (!run.control_for && entry_for(finding, run, known) == nullptr)
        all.push_back({&run, &finding});
  return all;
}

// The most frequent first.
std::vector<std::string> names_of(const Occurrences& seen) {
  std::map<std::string, std::set<const RunEvidence*>> runs;
  for (const auto& [run, finding] : seen) {
    auto& its_runs = runs[finding->name()];
    if (!run->purpose.is_diagnostic()) its_runs.insert(run);
  }
  std::vector<std::string> names;
  names.reserve(runs.size());
  for (const auto& [name, its_runs] : runs) names.push_back(name);
  std::ranges::stable_sort(names, std::greater(),
                           [&](const std::string& name) { return runs.at(name).size(); });
  return names;
}

int64_t most_keys(const Occurrences& seen) {
  int64_t most = 0;
  for (const Occurrence& one : seen) most = std::max(most, one.finding->keys);
  return most;
}

void add_secondary(const Occurrences& consequences, KnownFailure& entry) {
  for (const std::string& name : names_of(consequences))
    if (std::ranges::count(entry.symptoms, name) + std::ranges::count(entry.secondary, name) == 0)
      entry.secondary.push_back(name);
}

// Empty unless each of many runs failed after some fault.
std::vector<std::string> faults_needed(const Occurrences& seen) {
  std::set<std::string> faults;
  std::set<const RunEvidence*> runs;
  for (const auto& [run, finding] : seen) {
    std::set<std::string> before = faults_before(*finding, *run);
    if (before.empty()) return {};
    faults.merge(before);
    if (!run->purpose.is_diagnostic()) runs.insert(run);
  }
  if (runs.size() < kRunsForALimit) return {};
  return {faults.begin(), faults.end()};
}

std::string first_test_case(const Occurrences& seen) {
  const auto first = std::ranges::find_if(seen, [](const Occurrence& one) {
    return !one.run->purpose.control_run && !one.run->purpose.repeats_failure;
  });
  if (first == seen.end()) return "";
  const std::string& id = first->run->name;
  return id.substr(0, std::min(id.find(".round"), id.find(kSecondChanceSuffix)));
}

// A consequence goes with its cause, whichever failure the report shows it under.
std::optional<KnownFailure> entry_of(const Failure& failure, const Occurrences& unlisted) {
  Occurrences seen, consequences;
  for (const Occurrence& one : unlisted)
    if (!one.finding->consequence &&
        std::ranges::count(failure.symptoms, symptom_of(*one.finding)) > 0)
      seen.push_back(one);
  if (seen.empty()) return std::nullopt;
  for (const Occurrence& one : unlisted)
    if (one.finding->consequence && std::ranges::any_of(seen, [&](const Occurrence& cause) {
          return cause.run == one.run && cause.finding->fingerprint == one.finding->fingerprint;
        }))
      consequences.push_back(one);

  KnownFailure entry{.reason = kNotTriaged, .symptoms = names_of(seen)};
  entry.fingerprint = entry.symptoms.front();
  add_secondary(consequences, entry);
  seen.insert(seen.end(), consequences.begin(), consequences.end());
  entry.max_keys = most_keys(seen);
  // Any run may have been the one that a rare bug struck.
  if (failure.cause.proven && failure.cause.failed > 1)
    entry.triggers = failure.cause.proven->triggers;
  if (entry.triggers.empty()) {
    entry.faults = faults_needed(seen);
  } else {
    entry.seek = first_test_case(seen);
  }
  return entry;
}

std::optional<Proposal> extension_of(const KnownFailure& listed, const Occurrences& unlisted) {
  Occurrences consequences;
  for (const Occurrence& one : unlisted) {
    const auto is_listed_cause = [&](const RunFinding& cause) {
      return !cause.consequence && cause.fingerprint == one.finding->fingerprint &&
             lists(listed, cause, *one.run);
    };
    if (one.finding->consequence && std::ranges::any_of(one.run->findings, is_listed_cause))
      consequences.push_back(one);
  }
  if (consequences.empty()) return std::nullopt;
  KnownFailure entry = listed;
  add_secondary(consequences, entry);
  if (entry.max_keys > 0) entry.max_keys = std::max(entry.max_keys, most_keys(consequences));
  return Proposal{names_of(consequences).front(), std::move(entry)};
}

}  // namespace
}  // namespace proposals

std::vector<Proposal> propose_entries(std::span<const RunEvidence> runs,
                                      const KnownFailures& known) {
  const proposals::Occurrences unlisted = proposals::unlisted_findings(runs, known);
  std::vector<Proposal> all;
  for (const Failure& failure : group_failures(runs, known))
    if (const auto entry = proposals::entry_of(failure, unlisted))
      all.push_back({entry->fingerprint, *entry});
  for (const KnownFailure& listed : known.entries)
    if (auto extension = proposals::extension_of(listed, unlisted))
      all.push_back(std::move(*extension));
  return all;
}

}  // namespace assay
