#include "harness/suite/certify/triage.h"

#include "harness/suite/certify/certify.h"
#include "harness/suite/certify/records.h"
#include "results/fingerprint.h"

namespace assay {
namespace {

FailedRun recorded_failure(const CertificateCell& record) {
  return {record.id, record.fingerprints, record.fully_checked};
}

// Records of earlier releases have no fingerprints.
void restore_fingerprints(const std::string& folder, CertificateCell& record) {
  if (!record.fingerprints.empty() || record.run_folder.empty()) return;
  if (const auto verdict = stored_verdict(folder + "/" + record.run_folder)) {
    record.fingerprints = fingerprints(*verdict);
    record.fully_checked = is_fully_checked(*verdict);
  }
}

void clear_violations(CertificateCell& record) {
  record.word = "valid";
  for (auto& [clause, said] : record.clauses)
    if (is_violation(parse_outcome(said.word).value_or(RunOutcome::kFailed))) said.word = "valid";
}

}  // namespace

bool shows_new_failure(const CertificateCell& record, const KnownFailures& known) {
  return shows_violation(record) && !recorded_failure(record).is_excused(known);
}

void triage_failures(const CertifyRequest& request, const Suite& suite, const KnownFailures& known,
                     const std::string& folder, Certificate& certificate) {
  std::vector<CertificateCell> records = certificate.cells;
  std::vector<FailedRun> failures;
  bool excused = false;
  const auto triage = [&](CertificateCell& record) {
    if (!shows_violation(record)) return;
    restore_fingerprints(folder, record);
    failures.push_back(recorded_failure(record));
    if (!failures.back().is_excused(known)) return;
    clear_violations(record);
    excused = true;
  };
  for (CertificateCell& record : records) {
    for (CertificateCell& earlier : record.earlier_attempts) triage(earlier);
    triage(record);
  }
  certificate.failures = summarize_failures(failures, known);
  // The usual rules then find whatever the known failures had outranked.
  if (excused)
    certificate.without_known = std::make_shared<const Certificate>(
        make_certificate(request, suite, std::move(records), certificate.rules));
}

}  // namespace assay
