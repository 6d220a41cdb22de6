#include "results/code_coverage.h"

#include <filesystem>
#include <nlohmann/json.hpp>

#include "results/files.h"

namespace assay {
namespace {

constexpr const char* kCodeCoverageFile = "code-coverage.json";

}  // namespace

FunctionCounts count_functions(const CodeCoverage& coverage) {
  FunctionCounts counts;
  for (const auto& [package, functions] : coverage) {
    FunctionCount& count = counts[package] = {.all = std::ssize(functions)};
    for (const auto& [name, ran] : functions) count.reached += ran;
  }
  return counts;
}

CodeCoverage read_code_coverage(const std::string& folder) {
  const auto text = read_file(folder + "/" + kCodeCoverageFile);
  if (!text) return {};
  try {
    return nlohmann::json::parse(*text).at("packages").get<CodeCoverage>();
  } catch (const nlohmann::json::exception&) {
    return {};
  }
}

Result<void> write_code_coverage(const std::string& folder, const CodeCoverage& coverage) {
  if (coverage.empty()) return {};
  const nlohmann::json document{
      {"format", "assay-code-coverage"}, {"version", 1}, {"packages", coverage}};
  if (auto written = write_file(folder + "/" + kCodeCoverageFile, document.dump(1) + "\n");
      !written)
    return written;
  return write_file(folder + "/" + kCodeCoveragePage, code_coverage_html(coverage));
}

Result<void> move_code_coverage(const std::string& run_folder, const std::string& suite_folder) {
  CodeCoverage sum = read_code_coverage(run_folder);
  if (sum.empty()) return {};
  add_coverage(sum, read_code_coverage(suite_folder));
  if (auto written = write_code_coverage(suite_folder, sum); !written) return written;
  std::error_code ignored;
  for (const char* name : {kCodeCoverageFile, kCodeCoveragePage})
    std::filesystem::remove(run_folder + "/" + name, ignored);
  return {};
}

}  // namespace assay
