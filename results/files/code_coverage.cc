#include "results/files/code_coverage.h"

#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

#include "results/files/files.h"

namespace assay {
namespace {

constexpr const char* kCodeCoverageFile = "code-coverage.json";

using FunctionsThatRan = std::map<std::string, std::map<std::string, bool>>;
using UncalledFunctions = std::map<std::string, std::set<std::string>>;

}  // namespace

FunctionCounts count_functions(const CodeCoverage& coverage) {
  FunctionCounts counts;
  for (const auto& [package, functions] : coverage) {
    FunctionCount& count = counts[package];
    for (const auto& [name, reach] : functions) {
      count.reached += reach == FunctionReach::kRan;
      count.all += reach != FunctionReach::kUncalled;
    }
  }
  return counts;
}

CodeCoverage read_code_coverage(const std::string& folder) {
  const auto text = read_file(folder + "/" + kCodeCoverageFile);
  if (!text) return {};
  try {
    const auto document = nlohmann::json::parse(*text);
    auto uncalled = document.value("uncalled", UncalledFunctions());
    CodeCoverage coverage;
    for (const auto& [package, functions] : document.at("packages").get<FunctionsThatRan>())
      for (const auto& [name, ran] : functions)
        coverage[package][name] = ran                                ? FunctionReach::kRan
                                  : uncalled[package].contains(name) ? FunctionReach::kUncalled
                                                                     : FunctionReach::kMissed;
    return coverage;
  } catch (const nlohmann::json::exception&) {
    return {};
  }
}

Result<void> write_code_coverage(const std::string& folder, const CodeCoverage& coverage) {
  if (coverage.empty()) return {};
  FunctionsThatRan ran;
  UncalledFunctions uncalled;
  for (const auto& [package, functions] : coverage) {
    for (const auto& [name, reach] : functions) {
      ran[package][name] = reach == FunctionReach::kRan;
      if (reach == FunctionReach::kUncalled) uncalled[package].insert(name);
    }
  }
  const nlohmann::json document{
      {"format", "assay-code-coverage"}, {"version", 1}, {"packages", ran}, {"uncalled", uncalled}};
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
