// `calibrate --likely`: which runs of a profile are tried with a planted bug.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/suite/suite.h"
#include "results/assessment/certificate.h"

namespace assay {

// likely_cases.json, which the build embeds.
const std::vector<std::pair<std::string_view, std::string_view>>& likely_case_files();

std::vector<std::string> likely_cases(const std::string& bug);  // the likeliest first

// The runs of `suite` that hold one of `cases`, in that order. Each was valid with the correct
// store, whose records and folder are given, and gets the load and the time that it had there.
std::vector<SuiteCell> likely_runs(const Suite& suite, const std::vector<std::string>& cases,
                                   const std::vector<CertificateCell>& control,
                                   const std::string& control_folder);

}  // namespace assay
