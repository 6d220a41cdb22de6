#include "harness/run/interim_check.h"

#include <algorithm>

#include "results/assessment/evidence.h"
#include "results/assessment/triage.h"

namespace assay {

bool Tolerance::covers(const Verdict& run) const {
  RunEvidence evidence = evidence_of(run);
  evidence.name = test_case;
  return std::ranges::all_of(evidence.findings, [&](const RunFinding& finding) {
    return is_known(finding, evidence, known);
  });
}

bool Tolerance::is_empty() const {
  return std::ranges::all_of(known.entries, &KnownFailure::expired);
}

// An entry's limits and its first symptom may be met later, so it is enough that it has the name.
std::vector<RunFinding> Tolerance::surely_new(const Checked& prefix) const {
  constexpr Nanos kLastWords = milliseconds(2500);  // a line after its exit may rename a crash
  std::vector<RunFinding> findings = findings_of(prefix.verdict);
  std::erase_if(findings, [&](const RunFinding& finding) {
    const auto names_it = [&](const KnownFailure& entry) {
      return !entry.expired && (is_symptom_of(entry, finding.name()) ||
                                is_symptom_of({.symptoms = entry.secondary}, finding.name()));
    };
    return (finding.is_crash() && finding.time > prefix.history.end_time() - kLastWords) ||
           std::ranges::any_of(known.entries, names_it);
  });
  return findings;
}

InterimCheck::~InterimCheck() {
  *abandoned_ = true;
  if (thread_.joinable()) thread_.join();
}

void InterimCheck::begin(const std::string& path, const Conventions& conventions,
                         std::function<void(const Result<Checked>&)> done) {
  const auto check = [this, path, conventions, done = std::move(done)] {
    const auto checked = std::make_shared<Result<Checked>>(
        check_file(path, conventions, {.jobs = 1, .interrupted = abandoned_.get()}));
    loop_.post([abandoned = abandoned_, done, checked] {
      if (!*abandoned) done(*checked);
    });
  };
  if (is_simulated_) return check();
  if (thread_.joinable()) thread_.join();
  thread_ = std::thread(check);
}

}  // namespace assay
