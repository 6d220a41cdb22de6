#include "results/assessment/triage.h"

#include <fnmatch.h>

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "results/assessment/exposure.h"

namespace assay {
namespace {

bool is_among(const std::vector<std::string>& symptoms, const std::string& name) {
  return std::ranges::any_of(symptoms, [&](const std::string& one) {
    return is_crash_pattern(one) ? matches_pattern(one, name) : one == name;
  });
}

// The field of the entry that rules the finding out; nullptr if there is none.
const char* exceeded_limit(const KnownFailure& entry, const RunFinding& finding,
                           const RunEvidence& run) {
  const auto is_its_case = [&](const std::string& name) { return names_test_case(name, run.name); };
  if (!entry.cases.empty() && std::ranges::none_of(entry.cases, is_its_case)) return "cases";
  if (!entry.faults.empty() &&
      std::ranges::find_first_of(entry.faults, faults_before(finding, run)) == entry.faults.end())
    return "faults";
  if (!entry.triggers.empty() && !meets_any(exposures_before(run, finding.time), entry.triggers))
    return "triggers";
  return entry.max_keys > 0 && finding.keys > entry.max_keys ? "max_keys" : nullptr;
}

}  // namespace

bool is_crash_pattern(const std::string& symptom) { return symptom.starts_with("crash: "); }

bool matches_pattern(const std::string& pattern, const std::string& text) {
  std::string glob;
  for (const char c : pattern) {
    if (c == '?' || c == '[' || c == '\\') glob += '\\';
    glob += c;
  }
  return ::fnmatch(glob.c_str(), text.c_str(), 0) == 0;
}

bool names_test_case(const std::string& name, const std::string& test_case) {
  // Later rounds add a suffix.
  return matches_pattern(name, test_case) || matches_pattern(name + ".*", test_case);
}

std::set<std::string> faults_before(const RunFinding& finding, const RunEvidence& run) {
  std::set<std::string> kinds;
  for (const FaultTally& fault : run.faults)
    if (fault.took_effect > 0 && (fault.first == kNever || fault.first <= finding.time))
      kinds.insert(fault.kind);
  return kinds;
}

bool is_symptom_of(const KnownFailure& entry, const std::string& name) {
  return entry.symptoms.empty() ? entry.fingerprint == name : is_among(entry.symptoms, name);
}

bool lists(const KnownFailure& entry, const RunFinding& finding, const RunEvidence& run) {
  const auto is_primary = [&](const RunFinding& one) {
    return is_symptom_of(entry, one.name()) && exceeded_limit(entry, one, run) == nullptr;
  };
  return is_primary(finding) || (is_among(entry.secondary, finding.name()) &&
                                 exceeded_limit(entry, finding, run) == nullptr &&
                                 std::ranges::any_of(run.findings, is_primary));
}

const KnownFailure* entry_for(const RunFinding& finding, const RunEvidence& run,
                              const KnownFailures& known) {
  const KnownFailure* best = nullptr;
  for (const KnownFailure& entry : known.entries)
    if ((best == nullptr || (best->expired && !entry.expired)) && lists(entry, finding, run))
      best = &entry;
  return best;
}

bool is_known(const RunFinding& finding, const RunEvidence& run, const KnownFailures& known) {
  const KnownFailure* entry = entry_for(finding, run, known);
  return entry != nullptr && !entry->expired;
}

bool lists_fingerprint(const KnownFailures& known, const std::string& fingerprint) {
  return std::ranges::any_of(known.entries, [&](const KnownFailure& entry) {
    return !entry.expired && is_symptom_of(entry, fingerprint);
  });
}

std::string why_not_listed(const RunFinding& finding, const RunEvidence& run,
                           const KnownFailures& known) {
  for (const KnownFailure& entry : known.entries) {
    if (!is_symptom_of(entry, finding.name()) && !is_among(entry.secondary, finding.name()))
      continue;
    const char* limit = exceeded_limit(entry, finding, run);
    const std::string keys =
        finding.keys > 0 ? " on " + counted(finding.keys, "key", "keys") : std::string();
    return fmt::format("{} is listed, but it showed{} {}", finding.name(), keys,
                       limit != nullptr ? fmt::format(R"(outside the "{}" of its entry)", limit)
                                        : R"(without the "symptoms" of its entry)");
  }
  return "";
}

}  // namespace assay
