// comparison.html: one file without scripts.
#include <algorithm>
#include <set>

#include "checkers/history/formatting.h"
#include "results/report/comparison_plots.h"
#include "results/report/comparison_table.h"
#include "results/report/html_elements.h"
#include "results/report/html_style.h"
#include "results/report/markup.h"

namespace assay {
namespace report {
namespace {

std::string compared_cell_html(const ComparisonCell& content) {
  std::string html = text_html(content.text);
  const std::string style = content.tone.empty() ? "" : "word " + escape(content.tone);
  html = element("span", content.difference.empty() ? style : "", html);
  if (!content.link.empty()) html += fmt::format(" <a href=\"{}\">report</a>", content.link);
  if (!content.spread.empty()) html += " " + element("span", "reason", text_html(content.spread));
  if (!content.difference.empty())
    html += " " + element("span", style.empty() ? "reason" : "ratio " + style, content.difference);
  return cell(html);
}

std::string compared_table_html(const TargetComparison& comparison,
                                const std::vector<ComparisonRow>& rows) {
  std::string html = element("th", "", "");
  for (const ComparedTarget& target : comparison.targets)
    html += element("th", "", text_html(target.name));
  html = element("tr", "", html);
  for (const ComparisonRow& row : rows) {
    std::string cells = element("th", "", text_html(row.label));
    if (row.is_shared()) {
      cells += fmt::format("<td colspan=\"{}\">{}</td>", row.cells.size(),
                           text_html(row.cells.front().text));
    } else {
      for (const ComparisonCell& content : row.cells) cells += compared_cell_html(content);
    }
    html += element("tr", "", cells) + "\n";
  }
  return element("table", "figures", html);
}

std::string compared_section(const char* title, const char* tag, const char* cls,
                             const std::string& content) {
  return content.empty() ? "" : element("h2", "", title) + element(tag, cls, content) + "\n";
}

std::string compared_list(const char* title, const std::vector<std::string>& lines) {
  std::string items;
  for (const std::string& line : lines) items += element("li", "", text_html(line));
  return compared_section(title, "ul", "story", items);
}

// One run of each scenario, for its spec.
std::vector<const ComparedRun*> compared_scenarios(const TargetComparison& comparison) {
  std::set<std::string> seen;
  std::vector<const ComparedRun*> runs;
  for (const ComparedTarget& target : comparison.targets)
    for (const ComparedRun& run : target.runs)
      if (run.performance && run.role != RunRole::kCurve && seen.insert(run.scenario).second)
        runs.push_back(&run);
  return runs;
}

std::string compared_plots_html(const TargetComparison& comparison) {
  const std::string latency =
      figure("Healthy", latency_distributions(comparison, "")) +
      figure("Under faults, including timeouts", latency_distributions(comparison, kScopeFaults)) +
      figure("Saturated", latency_distributions(comparison, kScopeSaturated));
  std::string timelines;
  for (const ComparedRun* run : compared_scenarios(comparison)) {
    const Value& spec = run->spec;
    const std::string caption = fmt::format(
        "{}: {}, {} nodes, {} clients, rate {}, faults {}", run->scenario,
        spec.text_or("workload", ""), spec.int_or("nodes", 0), spec.int_or("concurrency", 0),
        spec["rate"].is_int() ? spec["rate"].to_json() + "/s" : "max",
        spec.text_or("nemesis", "none"));
    timelines += figure(text_html(caption), throughput_timelines(comparison, run->scenario));
  }
  return compared_section("Latency distributions", "div", "pair", latency) +
         compared_section("Throughput in the first repetition, with faults shaded", "div", "pair",
                          timelines);
}

std::string compared_runs_html(const TargetComparison& comparison) {
  std::vector<ComparisonRow> rows;
  for (size_t i = 0; i < comparison.targets.size(); ++i) {
    std::map<std::string, int> seen;
    for (const ComparedRun& run : comparison.targets[i].runs) {
      const std::string label = fmt::format("{} {}", run.scenario, ++seen[run.scenario]);
      auto row = std::ranges::find(rows, label, &ComparisonRow::label);
      if (row == rows.end())
        row = rows.insert(
            row, ComparisonRow{label, std::vector<ComparisonCell>(comparison.targets.size())});
      row->cells[i] = {
          .text = run.verdict, .tone = run.verdict, .link = run_report_url(run.folder)};
      if (run.role == RunRole::kUnclaimed) row->cells[i].spread = "(not claimed)";
    }
  }
  return compared_section("Runs", "div", "", compared_table_html(comparison, rows));
}

std::string compared_body_html(const TargetComparison& comparison) {
  const auto table = [&](const char* title, const std::vector<ComparisonRow>& rows,
                         const std::string& key) {
    return compared_section(
        title, "div", "",
        element("p", "reason", text_html(key)) + compared_table_html(comparison, rows));
  };
  return table("Summary", comparison_summary_rows(comparison), comparison_summary_key(comparison)) +
         compared_list("Unequal conditions", comparison.unequal_conditions) +
         compared_list("Unequal settings", comparison.unequal_settings) +
         compared_list("Notes", comparison.notes) +
         compared_section("Latency against offered load", "div", "pair",
                          figure("Median", load_curves(comparison, &LoadPoint::p50)) +
                              figure("99th percentile", load_curves(comparison, &LoadPoint::p99))) +
         table("All figures", comparison_detail_rows(comparison), comparison_key(comparison)) +
         compared_list("The specs differ", comparison.spec_differences) +
         compared_plots_html(comparison) + compared_runs_html(comparison);
}

}  // namespace
}  // namespace report

std::string comparison_html(const TargetComparison& comparison) {
  return fmt::format(
      "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n"
      "<title>{0}</title>\n<style>{1}</style>\n</head>\n<body>\n"
      "<h1><span class=\"sentence\">{0}</span></h1>\n{2}</body>\n</html>\n",
      report::text_html("Comparison: " + comparison_verdicts(comparison)), report::html_style(),
      report::compared_body_html(comparison));
}

}  // namespace assay
