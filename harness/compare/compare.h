// `assay compare`: runs one profile against several targets, or reads finished runs, and writes
// comparison.json, comparison.html and summary.md. See docs/compare.md.
#pragma once

#include "harness/compare/plan_comparison.h"
#include "harness/console.h"

namespace assay {

// The worst verdict's exit code, or 5 for a missed requirement.
Result<ExitCode> compare_targets(const CompareOptions& options, Console& console);

}  // namespace assay
