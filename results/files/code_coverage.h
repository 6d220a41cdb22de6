// The code coverage of a run or a suite: code-coverage.json in its folder, and a page beside it. It
// is no evidence, and `assay verify` does not read it.
#pragma once

#include "checkers/base/error.h"
#include "checkers/history/code_events.h"

namespace assay {

inline constexpr const char* kCodeCoveragePage = "code-coverage.html";

struct FunctionCount {
  int64_t reached = 0, all = 0;
};
using FunctionCounts = std::map<std::string, FunctionCount>;  // by package

FunctionCounts count_functions(const CodeCoverage& coverage);
std::string coverage_summary(const FunctionCounts& counts);  // "876 of 3,937 functions"
std::string code_coverage_html(const CodeCoverage& coverage);

// Empty if the folder has none, or a damaged one.
CodeCoverage read_code_coverage(const std::string& folder);
Result<void> write_code_coverage(const std::string& folder, const CodeCoverage& coverage);
// Adds a run's coverage to its suite's, and deletes the run's, which lists every function again.
Result<void> move_code_coverage(const std::string& run_folder, const std::string& suite_folder);

}  // namespace assay
