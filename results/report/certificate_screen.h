// The first screen of a certificate in every form: the verdict, the failures, what held, and what
// limits that.
#pragma once

#include "results/report/certificate_rows.h"

namespace assay::report {

Document certificate_screen(const Certificate& certificate,
                            const std::vector<CertificateRow>& rows);

}  // namespace assay::report
