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

void add_secondary(const Occurrences& seen, KnownFailure& entry) {
  for (const std::string& name : names_of(seen))
    if (!is_symptom_of(entry, name) && std::ranges::count(entry.secondary, name) == 0)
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
    const RunPurpose& purpose = one.run->purpose;
    return purpose.source != RunSource::kDrawn && !purpose.control_run && !purpose.repeats_failure;
  });
  if (first == seen.end()) return "";
  const std::string& origin = first->run->purpose.origin;
  return origin.empty() ? first->run->name : origin;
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
  if (failure.cause.proven) entry.triggers = failure.cause.proven->triggers;
  if (entry.triggers.empty()) {
    entry.faults = faults_needed(seen);
  } else {
    entry.seek = first_test_case(seen);
  }
  return entry;
}

// Whether it is the entry's own bug, on more keys or with a further consequence.
bool outgrows(KnownFailure entry, const Occurrence& one) {
  entry.max_keys = 0;
  return std::ranges::any_of(one.run->findings, [&](const RunFinding& other) {
    const bool is_cause = one.finding->consequence && !other.consequence &&
                          other.fingerprint == one.finding->fingerprint;
    return (is_cause || &other == one.finding) && lists(entry, other, *one.run);
  });
}

// It keeps the other limits, which an entry of its own would lack.
Proposal extension_of(KnownFailure entry, const Occurrences& seen) {
  add_secondary(seen, entry);
  if (entry.max_keys > 0) entry.max_keys = std::max(entry.max_keys, most_keys(seen));
  Occurrences causes = seen;
  std::erase_if(causes, [](const Occurrence& one) { return one.finding->consequence; });
  return {names_of(causes.empty() ? seen : causes).front(), std::move(entry)};
}

}  // namespace
}  // namespace proposals

std::vector<Proposal> propose_entries(std::span<const RunEvidence> runs,
                                      const KnownFailures& known) {
  proposals::Occurrences unlisted = proposals::unlisted_findings(runs, known);
  std::vector<Proposal> all;
  for (const KnownFailure& listed : known.entries) {
    const auto its = std::ranges::stable_partition(
        unlisted, [&](const Occurrence& one) { return !proposals::outgrows(listed, one); });
    if (!its.empty()) all.push_back(proposals::extension_of(listed, {its.begin(), its.end()}));
    unlisted.erase(its.begin(), its.end());
  }
  for (const Failure& failure : group_failures(runs, known))
    if (const auto entry = proposals::entry_of(failure, unlisted))
      all.push_back({entry->fingerprint, *entry});
  return all;
}

}  // namespace assay
