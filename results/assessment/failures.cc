#include "results/assessment/failures.h"

#include <algorithm>
#include <map>
#include <set>

#include "results/assessment/triage.h"

namespace assay {
namespace grouping {
namespace {

using Occurrences = std::vector<Occurrence>;
using Group = std::map<Symptom, Occurrences>;

// Wrong data spoils every answer that depends on it. A backup has code of its own.
bool can_explain(Harm cause, Harm effect) {
  using enum Harm;
  if (cause <= kList) return effect <= kView;
  return (cause == kIsolation && effect == kWorkload) ||
         (cause >= kNoQuorum && cause <= kNodesDiffer && effect <= kView) ||
         (cause == kCrash && effect == kOutage) ||
         ((cause == kCrash || cause == kOutage) && effect == kAction);
}

// Whether the group explains a symptom: it can, and it shows on at least half of the symptom's
// clusters that looked for it. Hashes differ so readily that they must never differ without it.
// What came before any fault is not explained by what followed one in all of those clusters.
bool explains(const Group& group, const Symptom& symptom, const Occurrences& seen,
              std::span<const RunEvidence> runs) {
  std::set<std::string> checks, with_cause, with_early_cause, looked;
  for (const auto& [cause, occurrences] : group) {
    if (!can_explain(cause.harm, symptom.harm)) continue;
    for (const Occurrence& one : occurrences) {
      checks.insert(one.finding->check);
      with_cause.insert(one.run->cluster());
      if (one.is_before_faults()) with_early_cause.insert(one.run->cluster());
    }
  }
  const auto is_early_with_cause = [&](const Occurrence& one) {
    return one.is_before_faults() && with_early_cause.contains(one.run->cluster());
  };
  if (std::ranges::any_of(seen, &Occurrence::is_before_faults) &&
      std::ranges::none_of(seen, is_early_with_cause))
    return false;
  for (const RunEvidence& run : runs)
    if (std::ranges::any_of(checks, [&](const auto& check) { return run.checks.contains(check); }))
      looked.insert(run.cluster());
  std::set<std::string> together, alone;
  for (const Occurrence& one : seen) {
    const std::string cluster = one.run->cluster();
    if (with_cause.contains(cluster))
      together.insert(cluster);
    else if (looked.contains(cluster))
      alone.insert(cluster);
  }
  return !together.empty() &&
         alone.size() <= (symptom.harm == Harm::kNodesDiffer ? 0 : together.size());
}

Failure failure_of(const Group& group, std::span<const RunEvidence> runs) {
  // The simplest account: no fault, no other violation that explains it, a wrong value, and
  // few kinds of fault.
  const Occurrence example = std::ranges::min(group.begin()->second, {}, [](const Occurrence& one) {
    return std::tuple(!one.is_before_faults(), one.run->purpose.is_diagnostic(),
                      one.finding->consequence, !kind_of_finding(*one.finding).is_of_content,
                      faults_before(*one.finding, *one.run).size());
  });
  Failure failure{.example = *example.finding, .needs_no_fault = example.is_before_faults()};
  std::set<std::string> clusters;
  Occurrences seen;
  const auto add = [&](const Occurrence& one) {
    seen.push_back(one);
    if ((failure.runs.empty() || !one.run->purpose.is_diagnostic()) &&
        clusters.insert(one.run->cluster()).second)
      failure.runs.push_back({one.run->name, one.run->run_folder, one.finding->witness});
    const bool is_borrowed = one.finding->consequence && !failure.fingerprints.empty();
    if (!is_borrowed && std::ranges::count(failure.fingerprints, one.finding->fingerprint) == 0)
      failure.fingerprints.push_back(one.finding->fingerprint);
    failure.violates.insert(one.finding->violates.begin(), one.finding->violates.end());
  };
  add(example);
  if (const std::string& own = example.finding->name(); own != example.finding->fingerprint)
    failure.fingerprints.push_back(own);
  for (const auto& [symptom, occurrences] : group) {
    failure.symptoms.push_back(symptom);
    std::ranges::for_each(occurrences, add);
  }
  failure.cause = cause_of(seen, runs);
  return failure;
}

}  // namespace
}  // namespace grouping

std::vector<Failure> group_failures(std::span<const RunEvidence> runs, const KnownFailures& known) {
  using grouping::Group;
  Group all;
  for (const RunEvidence& run : runs)
    for (const RunFinding& finding : run.findings)
      if (!run.control_for && !is_known(finding, run, known))
        all[symptom_of(finding)].push_back({&run, &finding});
  std::vector<Group> groups;
  for (const Group::value_type& one : all) {
    const auto cause = std::ranges::find_if(groups, [&](const Group& group) {
      return grouping::explains(group, one.first, one.second, runs);
    });
    (cause == groups.end() ? groups.emplace_back() : *cause).insert(one);
  }
  std::vector<Failure> failures(groups.size());
  std::ranges::transform(groups, failures.begin(),
                         [&](const Group& group) { return grouping::failure_of(group, runs); });
  return failures;
}

}  // namespace assay
