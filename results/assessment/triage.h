// Which known failure a finding belongs to.
#pragma once

#include <set>
#include <string>

#include "results/assessment/evidence.h"
#include "results/files/known_failures.h"

namespace assay {

// As one of the `cases` of a known failure does.
bool names_test_case(const std::string& name, const std::string& test_case);

// Each * stands for any text.
bool matches_pattern(const std::string& pattern, const std::string& text);

// Only a crash's text may have a *. Anywhere else it would stand for other kinds of harm.
bool is_crash_pattern(const std::string& symptom);

// The kinds of fault that took effect in the run and began before the finding.
std::set<std::string> faults_before(const RunFinding& finding, const RunEvidence& run);

// Whatever its limits.
bool is_symptom_of(const KnownFailure& entry, const std::string& name);
// Within them, and perhaps as a secondary symptom.
bool lists(const KnownFailure& entry, const RunFinding& finding, const RunEvidence& run);
// The entry that lists a finding, preferring one that has not expired; nullptr if there is none.
const KnownFailure* entry_for(const RunFinding& finding, const RunEvidence& run,
                              const KnownFailures& known);
bool is_known(const RunFinding& finding, const RunEvidence& run, const KnownFailures& known);

// Whether an entry that has not expired names it, whatever its limits.
bool lists_fingerprint(const KnownFailures& known, const std::string& fingerprint);

// Of a finding without an entry: the limit of the one that names it; empty if none does.
std::string why_not_listed(const RunFinding& finding, const RunEvidence& run,
                           const KnownFailures& known);

}  // namespace assay
