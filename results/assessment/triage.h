// Which known failure a finding belongs to, and the entry that would list new ones.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>

#include "results/assessment/evidence.h"
#include "results/files/known_failures.h"

namespace assay {

// As one of the `cases` of a known failure does.
bool names_test_case(const std::string& name, const std::string& test_case);

// Each * stands for any text.
bool matches_pattern(const std::string& pattern, const std::string& text);

// The kinds of fault that took effect in the run and began before the finding.
std::set<std::string> faults_before(const RunFinding& finding, const RunEvidence& run);

// The entry that lists a finding, preferring one that has not expired; nullptr if there is none.
const KnownFailure* entry_for(const RunFinding& finding, const RunEvidence& run,
                              const KnownFailures& known);
bool is_known(const RunFinding& finding, const RunEvidence& run, const KnownFailures& known);

// Whether an entry that has not expired names it, whatever its limits.
bool lists_fingerprint(const KnownFailures& known, const std::string& fingerprint);

// One entry for all findings that no entry lists, as if one bug had caused them.
std::optional<KnownFailure> proposed_entry(std::span<const RunEvidence> runs,
                                           const KnownFailures& known);

}  // namespace assay
