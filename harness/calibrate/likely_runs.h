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

// Those of `cases` that the suite has, in that order, and that were valid with the correct store,
// whose records are given.
std::vector<PlannedRun> likely_runs(const Suite& suite, const std::vector<std::string>& cases,
                                    const std::vector<CertificateCell>& control);

}  // namespace assay
