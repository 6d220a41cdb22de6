// code-coverage.html: each package, and the functions in it that never ran.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "results/files/code_coverage.h"
#include "results/report/document.h"
#include "results/report/html_elements.h"
#include "results/report/markup.h"

namespace assay {
namespace {

constexpr std::string_view kCoverageStyle = R"css(
details { margin: 0; padding: 3px 0; overflow-wrap: anywhere; } meter { width: 80px; }
summary span { display: inline-block; min-width: 8em; margin-right: 1em; text-align: right; font-variant-numeric: tabular-nums; }
details ul { columns: 32em; font: 12px/1.6 ui-monospace, monospace; }
)css";

std::string package_html(const std::string& package, const FunctionCount& count,
                         const std::map<std::string, FunctionReach>& functions) {
  using namespace report;
  std::string missed, uncalled;
  for (const auto& [name, reach] : functions)
    if (reach != FunctionReach::kRan)
      (reach == FunctionReach::kMissed ? missed : uncalled) +=
          "<li>" + escape(name.substr(name.starts_with(package) ? package.rfind('/') + 1 : 0)) +
          "</li>";
  return fmt::format(
      R"(<details><summary><meter value="{}" max="{}"></meter><span>{} of {}</span>{}</summary>{}{}</details>)"
      "\n",
      count.reached, count.all, report::grouped(count.reached), report::grouped(count.all),
      escape(package),
      missed.empty() ? "<p>Every function that can be called ran.</p>"
                     : "<p>Not tested:</p>" + element("ul", "", missed),
      uncalled.empty()
          ? ""
          : "<p>Inlined wherever they are used, or unreachable, and so not counted:</p>" +
                element("ul", "", uncalled));
}

}  // namespace

std::string coverage_summary(const FunctionCounts& counts) {
  FunctionCount sum;
  for (const auto& [package, count] : counts) {
    sum.reached += count.reached;
    sum.all += count.all;
  }
  return fmt::format("{} of {} functions", report::grouped(sum.reached), report::grouped(sum.all));
}

std::string code_coverage_html(const CodeCoverage& coverage) {
  const FunctionCounts counts = count_functions(coverage);
  std::vector<std::pair<std::string, FunctionCount>> packages(counts.begin(), counts.end());
  std::ranges::stable_sort(packages, {}, [](const auto& one) {
    return std::pair(-one.second.reached, -one.second.all);
  });
  std::string rows;
  for (const auto& [name, count] : packages) rows += package_html(name, count, coverage.at(name));
  return fmt::format(R"({}<h1>Code coverage: {} ran</h1>
<p>Open a package to see the functions that never ran on any node. They suggest which action, operation or option to describe next.
A function that is inlined only in some places, or in Go, may have run unseen. Common libraries and generated code are left out. These counts are no part of the verdict.</p>
{}{})",
                     report::page_start("Code coverage", kCoverageStyle), coverage_summary(counts),
                     rows, report::kPageEnd);
}

}  // namespace assay
