// Compares the failures of a certificate with the known ones.
#pragma once

#include <string>

#include "harness/suite/certify/suite.h"
#include "results/certificate.h"

namespace assay {

// Whether the record shows a violation of the target that `known` does not excuse.
bool shows_new_failure(const CertificateCell& record, const KnownFailures& known);

// Fills in `failures` and `without_known`; no verdict changes. `folder` is the certificate's.
void triage_failures(const CertifyRequest& request, const Suite& suite, const KnownFailures& known,
                     const std::string& folder, Certificate& certificate);

}  // namespace assay
