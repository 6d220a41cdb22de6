// A run or a check as text: on the terminal, and as a document for summary.md.
#pragma once

#include <string>

#include "results/report/document.h"
#include "results/report/report.h"

namespace assay {

// Verdict and sentence first, then the witness, counts, checkers, what could have been caught, what
// was not tested, conventions, times, and how to run it again.
report::Document run_document(const Report& report);
std::string text_report(const Report& report, const TextOptions& options);

// One screen: what was found, in which run, and what limits the verdict.
std::string text_summary(const Report& report, const TextOptions& options);

// "INVALID (stale-read), a known failure"
std::string text_verdict(const Report& report, const TextOptions& options);

// One line, for runs of many seeds: "VALID    seed 3   20,412 ok …   reason".
std::string text_line(const Report& report, const TextOptions& options);

}  // namespace assay
