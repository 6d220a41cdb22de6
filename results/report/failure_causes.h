// What a certificate knows about the cause of a failure: its control runs, and unusual log lines.
#pragma once

#include <string>
#include <vector>

#include "results/certificate.h"

namespace assay::report {

// "it needs no fault: it showed in 2 of 3 runs without faults and ..."; empty without evidence.
std::string controls_sentence(const Certificate& certificate, const std::string& fingerprint);
// That sentence and the log lines.
std::vector<std::string> cause_lines(const Certificate& certificate,
                                     const std::string& fingerprint);
// The same for all failures and portability warnings, each line beginning with its fingerprint.
std::vector<std::string> cause_lines(const Certificate& certificate);

}  // namespace assay::report
