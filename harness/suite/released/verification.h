// What `assay verify` needs for the certificates of earlier releases. Frozen.
#pragma once

#include <string>
#include <vector>

#include "harness/suite/suite.h"
#include "results/certificate.h"

namespace assay::released {

// A certificate of 35a200f may come without its certify.json.
Result<CertifyRequest> request_of(const Certificate& certificate, const std::string& folder);

// Up to d0f17604 the planned test cases were not stored, so the suite is planned again.
Result<Suite> planned_suite(const CertifyRequest& request, const Certificate& certificate);

// Up to 23ccaf09 a certificate did not say what stopped its suite, so its times must tell. They do
// not reveal a signal in the second half of a time budget.
SuiteStop stop_of(const Certificate& certificate, const CertifyRequest& request);

// The rest is for rules below kObligations. `recorded` is a test case as the certificate has it.

// Turns what a run says today into what it said then.
void restate(const Verdict& verdict, const Value& recorded, CertificateCell& cell);
bool has_fingerprints_of(const Value& recorded, const Verdict& verdict);
bool covers(const Obligations& recorded, Guarantee claimed);
// Whether today's assessment can reproduce the row.
bool is_comparable(const GuaranteeResult& row);
// `certificate` has today's evidence in its cells, and `header` is that of one of its runs.
Conclusion todays_conclusion(Certificate certificate, const Value& header);

}  // namespace assay::released
