// Certifying: plays the suite of a target, keeps a record of each run as it ends, and makes the
// certificate from the records.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/certify/gate.h"
#include "harness/suite/certify/recheck.h"
#include "harness/suite/suite.h"
#include "harness/console.h"
#include "harness/suite/recording/suite_folder.h"
#include "results/assessment/certificate.h"

namespace assay {

// The exit code is that of the certificate's word, 0 only for a valid one; 254 where a folder cannot be
// continued, since something has changed. The certificate, where one was made, goes to `made`.
ExitCode certify(const CertifyOptions& options, Console& console, Certificate* made = nullptr);

// Its failures need no explanation, and each of them is meant to show.
bool is_flawed_design(const CertifyRequest& request);

// What the certificate would say if every test case went as planned.
Conclusion best_conclusion(const CertifyRequest& request, const Suite& suite, const KnownFailures& known = {});

// Prints what would be tested and what would not, the test cases and the expected duration. Runs
// nothing.
Result<void> print_suite(const CertifyOptions& options, Console& console);

// Joins the folders of shards of one request into `out`: their records, and a certificate of all. The
// run folders stay where they are. Refuses folders of different requests, versions or programs, and
// those that have a run in common: it would count twice.
ExitCode merge_certificates(const std::vector<std::string>& folders, const std::string& out,
                            const KnownFailures& known, const std::string& state_file, Console& console);

// Checks every stored history of a certificate again, derives its results from them, and compares these
// with its files. `path`: the folder, or its certificate.json. 0: all agree, whatever the verdict is;
// 5: something differs, or the gate's demands are not met.
Result<ExitCode> verify_certificate(const std::string& path, const ModelCommands& models,
                                    const std::optional<ReleaseGate>& gate, Console& console);

// From the records: what they say, clause by clause.
Certificate make_certificate(const CertifyRequest& request, const Suite& suite,
                             std::vector<CertificateCell> cells, const KnownFailures& known = {},
                             CertificateBudget budget = {});

// A design x clause table over several certificates, with what is expected next to what was seen;
// `wrong` counts what differs.
std::string design_table(const std::vector<Certificate>& certificates, int& wrong);

}  // namespace assay
