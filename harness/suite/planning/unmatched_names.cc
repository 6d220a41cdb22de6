#include "harness/suite/planning/unmatched_names.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/unmatched_name.h"
#include "results/assessment/anomaly_kinds.h"
#include "results/assessment/triage.h"

namespace assay {

// Only the first word comes from a closed set.
std::vector<std::string> unmatched_fingerprints(const KnownFailures& known) {
  const auto first_word = [](std::string_view name) {
    return std::string(name.substr(0, name.find_first_of("/:")));
  };
  std::vector<std::string> words, warnings;
  for (const AnomalyKind& kind : anomaly_kinds())
    words.push_back(first_word(kind.fingerprint.empty() ? kind.check : kind.fingerprint));
  std::erase(words, "");
  for (const KnownFailure& entry : known.entries) {
    std::vector<std::string> names =
        entry.symptoms.empty() ? std::vector{entry.fingerprint} : entry.symptoms;
    names.insert(names.end(), entry.secondary.begin(), entry.secondary.end());
    for (const std::string& name : names) {
      if (name.find('*') != std::string::npos && !is_crash_pattern(name)) {
        warnings.push_back(fmt::format(
            R"(known failures: {:?} matches nothing, because * stands only for text after "crash: "; list each fingerprint)",
            name));
      } else if (std::ranges::count(words, first_word(name)) == 0) {
        warnings.push_back(
            unmatched_name("known failures", first_word(name), "kind of fingerprint", words));
      }
    }
  }
  return warnings;
}

std::vector<std::string> unmatched_names(const Suite& suite, const KnownFailures& known) {
  std::vector<std::string> warnings = suite.warnings;
  std::ranges::move(unmatched_fingerprints(known), std::back_inserter(warnings));
  for (const KnownFailure& entry : known.entries) {
    for (const std::string& name : entry.cases) {
      const auto is_meant = [&](const std::string& one) {
        return matches_pattern(name, one) || matches_pattern(name + ".*", one);
      };
      if (std::ranges::none_of(suite.case_names, is_meant))
        warnings.push_back(
            unmatched_name("known failures", name, "test case of this profile", suite.case_names));
    }
    std::vector<std::string> faults = entry.faults;
    for (const Trigger& trigger : entry.triggers)
      if (trigger.is_fault()) faults.push_back(trigger.item.name);
    if (constexpr std::string_view kAction = "action/";
        entry.fingerprint.starts_with(kAction) &&
        entry.fingerprint.find_first_of("*; ") == std::string::npos)
      faults.push_back(entry.fingerprint.substr(kAction.size()));
    for (const std::string& name : faults)
      if (std::ranges::count(suite.fault_names, name) == 0)
        warnings.push_back(unmatched_name("known failures", name, "fault", suite.fault_names));
  }
  return warnings;
}

}  // namespace assay
