// The records of a certificate's folder: cells.jsonl, its request, and the keys of its runs.
#pragma once

#include <string>
#include <vector>

#include "harness/console.h"
#include "harness/suite/suite.h"
#include "results/assessment/ledger.h"
#include "results/files/files.h"

namespace assay {

// The programs under test of a target as it would be started here: name and hash.
Result<std::vector<std::pair<std::string, std::string>>> programs_of(const TestSpec& spec);

// Fills in the store's hashes, version and default settings, as far as this machine knows them.
void identify_store(const TestSpec& spec, Certificate& certificate);

// A hash of everything that makes a run what it is.
Result<std::string> key_of(const PlannedRun& cell);

// Of a run that was not played.
CertificateCell blank_record(const PlannedRun& cell);

// What a finished run says, as it stands in the certificate; paths relative to `folder`.
CertificateCell record_of(const PlannedRun& cell, const std::string& key, const RunAttempt& result,
                          const Obligations& obligations, const std::string& folder);

// What a run's verdict says in its record: the evidence, the coverage and the status of each guarantee.
void take_verdict(const Verdict& verdict, const Obligations& obligations, CertificateCell& record);
// What its history says: the counts of operations and the measured requirements.
void take_history(const History& history, CertificateCell& record);

// Whether a run of the target has a violation that is neither known nor only a warning.
bool shows_violation(const CertificateCell& record, const KnownFailures& known = {});

// Adds a blank record for each test case that has none and was not left out.
void add_missing_records(const Suite& suite, std::vector<CertificateCell>& records,
                         const std::vector<std::string>& left_out = {});
std::vector<PlannedCase> planned_cases(const CertifyRequest& request, const Suite& suite);

std::string cells_path(const std::string& folder);
Result<void> append_record(const std::string& folder, const CertificateCell& record);
Result<void> replace_records(const std::string& folder,
                             const std::vector<CertificateCell>& records);
// One per test case. Lines that are no record are left out, and told of: their runs are played again.
struct RecordLines {
  std::vector<CertificateCell> cells;
  std::vector<std::string> warnings;  // "…/cells.jsonl:3:7: …"
};
Result<RecordLines> read_records(const std::string& folder);
// The runs that were started. Their blank records say what a run without a record was for.
Result<void> append_begun(const std::string& folder, const PlannedRun& run, const std::string& key);
Result<RecordLines> read_begun(const std::string& folder);
// With their specs, but without their items.
Result<std::vector<PlannedRun>> read_begun_runs(const std::string& folder);

Result<void> write_request(const std::string& folder, const CertifyRequest& request);
Result<CertifyRequest> read_request(const std::string& folder);
// For --resume and merge. Refuses older rules, whose runs must not count in a certificate of today.
Result<CertifyRequest> read_request_to_continue(const std::string& folder);

// A certificate.json; its form is checked.
Result<Certificate> read_certificate(const std::string& path);

// certificate.json, .html, junit.xml, summary.md.
Result<void> write_certificate(const std::string& folder, const Certificate& certificate);

// The file form of a request.
struct Schema;
const Schema& request_schema();
Value request_to_value(const CertifyRequest& request);
CertifyRequest request_from_value(const Value& value);  // of the schema's form

}  // namespace assay
