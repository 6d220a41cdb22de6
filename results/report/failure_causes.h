// What a certificate knows about the cause of a failure, from its control runs.
#pragma once

#include <string>

#include "results/assessment/certificate.h"

namespace assay::report {

// "it needs no fault: it showed in 2 of 3 runs without faults and ..."; empty without evidence.
std::string controls_sentence(const Certificate& certificate, const std::string& fingerprint);
// The same, after the failure's trigger if the suite has proven one.
std::string cause_sentence(const Certificate& certificate, const Failure& failure);

}  // namespace assay::report
