#include "results/assessment/triage.h"

#include <fnmatch.h>

#include <algorithm>
#include <cctype>
#include <map>

#include "results/assessment/exposure.h"

namespace assay {
namespace {

// What a few runs have in common is chance, and a limit drawn from it fails the next night.
constexpr size_t kRunsForALimit = 10;

bool matches_any(const std::vector<std::string>& patterns, const std::string& text) {
  return std::ranges::any_of(patterns, [&](const auto& one) { return matches_pattern(one, text); });
}

bool has_fingerprint_of(const KnownFailure& entry, const RunFinding& finding) {
  // A consequence has the fingerprint of its cause, but a check of its own.
  const auto is_it = [&](const FinerForm& form) {
    return matches_pattern(form.pattern, finding.fingerprint) &&
           (finding.consequence || matches_pattern(form.check, finding.check));
  };
  return finding.fingerprint == entry.fingerprint || std::ranges::any_of(entry.finer_forms, is_it);
}

bool is_within_limits(const KnownFailure& entry, const RunFinding& finding,
                      const RunEvidence& run) {
  const auto is_named = [&](const std::string& test_case) {
    return std::ranges::any_of(
        entry.cases, [&](const std::string& name) { return names_test_case(name, test_case); });
  };
  // Nothing tells which case of a pack has caused a finding.
  const auto& packed = run.purpose.packed;
  return (entry.cases.empty() || is_named(run.name) ||
          (!packed.empty() && std::ranges::all_of(packed, is_named))) &&
         (entry.faults.empty() ||
          std::ranges::find_first_of(entry.faults, faults_before(finding, run)) !=
              entry.faults.end()) &&
         (entry.triggers.empty() ||
          meets_any(exposures_before(run, finding.time), entry.triggers)) &&
         (entry.max_keys == 0 || finding.keys <= entry.max_keys);
}

bool lists(const KnownFailure& entry, const RunFinding& finding, const RunEvidence& run) {
  const auto is_primary = [&](const RunFinding& one) {
    return (entry.symptoms.empty() ? has_fingerprint_of(entry, one)
                                   : matches_any(entry.symptoms, one.fingerprint)) &&
           is_within_limits(entry, one, run);
  };
  return is_primary(finding) ||
         (matches_any(entry.secondary, finding.fingerprint) &&
          is_within_limits(entry, finding, run) && std::ranges::any_of(run.findings, is_primary));
}

// Whether a pattern says more than its first word, which names the checker.
bool is_specific(const std::string& pattern) {
  const std::string rest = pattern.substr(pattern.find_first_of("/ ") + 1);
  return std::ranges::any_of(rest, [](unsigned char c) { return std::isalpha(c) != 0; });
}

// For lines that differ in one word, such as a temporary file. Two anomalies of a checker have no
// common pattern: it would also excuse the others, which may be far worse.
std::optional<std::string> common_pattern(const std::string& a, const std::string& b) {
  constexpr int kSharedWordsMin = 3;
  if (std::ranges::count(a, ' ') < kSharedWordsMin) return std::nullopt;
  const auto same = std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first - a.begin();
  const size_t word = a.substr(0, same).rfind(' ') + 1;
  const auto rest = [&](const std::string& text) {
    return text.substr(std::min(text.find(' ', word), text.size()));
  };
  if (rest(a) != rest(b)) return std::nullopt;
  return a.substr(0, word) + "*" + rest(a);
}

void add_pattern(std::string name, std::vector<std::string>& patterns) {
  // A random name need not have a digit next time.
  if (is_specific(name)) std::ranges::replace(name, '#', '*');
  if (matches_any(patterns, name)) return;
  for (std::string& pattern : patterns) {
    if (const auto both = common_pattern(pattern, name); both && is_specific(*both)) {
      pattern = *both;
      return;
    }
  }
  patterns.push_back(std::move(name));
}

// Each of these cycles is a special case of the next. A store that shows one shows the later,
// milder ones too, and chance decides which of them a run finds.
std::vector<std::string> with_milder_ones(const std::string& name) {
  constexpr std::string_view kCycles[] = {"isolation/G-single", "isolation/G-nonadjacent",
                                          "isolation/G2"};
  const auto* seen =
      std::ranges::find_if(kCycles, [&](auto cycle) { return name.starts_with(cycle); });
  if (seen == std::end(kCycles)) return {name};
  std::vector<std::string> family;
  for (const auto* cycle = seen; cycle != std::end(kCycles); ++cycle)
    family.push_back(std::string(*cycle) + name.substr(seen->size()));
  return family;
}

}  // namespace

bool matches_pattern(const std::string& pattern, const std::string& text) {
  std::string glob;
  for (const char c : pattern) {
    if (c == '?' || c == '[' || c == '\\') glob += '\\';
    glob += c;
  }
  return ::fnmatch(glob.c_str(), text.c_str(), 0) == 0;
}

bool names_test_case(const std::string& name, const std::string& test_case) {
  return matches_any({name, name + ".*"}, test_case);  // later rounds add a suffix
}

std::set<std::string> faults_before(const RunFinding& finding, const RunEvidence& run) {
  std::set<std::string> kinds;
  for (const FaultTally& fault : run.faults)
    if (fault.took_effect > 0 && (fault.first == kNever || fault.first <= finding.time))
      kinds.insert(fault.kind);
  return kinds;
}

const KnownFailure* entry_for(const RunFinding& finding, const RunEvidence& run,
                              const KnownFailures& known) {
  const auto rank = [&](const KnownFailure& entry) {
    return std::pair(entry.expired,
                     entry.symptoms.empty() && entry.fingerprint != finding.fingerprint);
  };
  const KnownFailure* best = nullptr;
  for (const KnownFailure& entry : known.entries)
    if ((best == nullptr || rank(entry) < rank(*best)) && lists(entry, finding, run)) best = &entry;
  return best;
}

bool is_known(const RunFinding& finding, const RunEvidence& run, const KnownFailures& known) {
  const KnownFailure* entry = entry_for(finding, run, known);
  return entry != nullptr && !entry->expired;
}

bool lists_fingerprint(const KnownFailures& known, const std::string& fingerprint) {
  return std::ranges::any_of(known.entries, [&](const KnownFailure& entry) {
    return !entry.expired &&
           (entry.fingerprint == fingerprint || matches_any(entry.symptoms, fingerprint));
  });
}

std::optional<KnownFailure> proposed_entry(std::span<const RunEvidence> runs,
                                           const KnownFailures& known) {
  using RunSet = std::set<const RunEvidence*>;
  std::map<std::string, RunSet> seen_in;
  std::set<std::string> faults;
  bool needs_fault = true;
  for (const RunEvidence& run : runs) {
    for (const RunFinding& finding : run.findings) {
      if (run.control_for || entry_for(finding, run, known) != nullptr) continue;
      RunSet& its_runs = seen_in[finding.fingerprint];
      if (!run.purpose.is_diagnostic()) its_runs.insert(&run);
      std::set<std::string> before = faults_before(finding, run);
      needs_fault &= !before.empty();
      faults.merge(before);
    }
  }
  if (seen_in.empty()) return std::nullopt;

  std::vector<std::pair<std::string, RunSet>> symptoms(seen_in.begin(), seen_in.end());
  std::ranges::stable_sort(symptoms, std::greater(),
                           [](const auto& symptom) { return symptom.second.size(); });
  KnownFailure entry{.fingerprint = symptoms.front().first, .reason = kNotTriaged};
  RunSet with_primary;
  for (const auto& [name, its_runs] : symptoms) {
    const bool is_secondary =
        its_runs.size() >= kRunsForALimit && std::ranges::includes(with_primary, its_runs);
    for (std::string& one : with_milder_ones(name))
      add_pattern(std::move(one), is_secondary ? entry.secondary : entry.symptoms);
    with_primary.insert(its_runs.begin(), its_runs.end());
  }
  if (needs_fault && with_primary.size() >= kRunsForALimit)
    entry.faults.assign(faults.begin(), faults.end());
  return entry;
}

}  // namespace assay
