// A comparison as a document.
#include <algorithm>
#include <cctype>
#include <set>

#include "checkers/base/formatting.h"
#include "results/report/comparison_plots.h"
#include "results/report/comparison_table.h"
#include "results/report/document.h"
#include "results/report/markup.h"

namespace assay {
namespace report::comparison_page {
namespace {

Line line_of(const ComparisonCell& cell) {
  const std::string tone = cell.tone.empty() ? "" : "word " + cell.tone;
  Line line(Span{cell.text, cell.difference.empty() ? tone : "", cell.link});
  if (!cell.spread.empty()) line += Span{.text = " " + cell.spread, .style = "reason"};
  if (!cell.difference.empty())
    line += Span{.text = " " + cell.difference, .style = tone.empty() ? "reason" : "ratio " + tone};
  return line;
}

// Prose is too wide for a terminal's columns, and so follows them there.
Document table_of(const TargetComparison& comparison, const std::vector<ComparisonRow>& rows,
                  const std::string& key) {
  Rows all(1, Row(1)), prose;
  for (const ComparedTarget& target : comparison.targets) all[0].emplace_back(target.name);
  Rows narrow = all;
  for (const ComparisonRow& row : rows) {
    Row& cells = all.emplace_back(Row{Line(row.label)});
    for (size_t i = 0; i < (row.is_shared() ? 1 : row.cells.size()); ++i) {
      cells.push_back(line_of(row.cells[i]));
      const std::string owner = row.is_shared() ? "" : comparison.targets[i].name + ", ";
      if (row.prose) prose.push_back({Line(owner + row.label), cells.back()});
    }
    if (!row.prose) narrow.push_back(cells);
    if (!row.plain_name.empty() && row.plain_name != row.label)
      cells[0] = Line(row.plain_name) + Span{.text = " (" + row.label + ")", .style = "reason"};
  }
  Document part;
  part.in(kFiles).table("", all, "figures");
  part.in(kTerminal).table("", narrow);
  part.facts(prose);
  part.in(kEverywhere).paragraph(key, "key");
  return part;
}

void add_plots(const TargetComparison& comparison, Document& page) {
  Document latency, timelines;
  latency.figure("Healthy", latency_distributions(comparison, ""));
  latency.figure("Under faults, including timeouts",
                 latency_distributions(comparison, kScopeFaults));
  latency.figure("Saturated", latency_distributions(comparison, kScopeSaturated));
  std::set<std::string> seen;
  for (const ComparedTarget& target : comparison.targets)
    for (const ComparedRun& run : target.runs) {
      if (!run.performance || run.role == RunRole::kCurve || !seen.insert(run.scenario).second)
        continue;
      const Value& spec = run.spec;
      timelines.figure(fmt::format("{}: {}, {} nodes, {} clients, rate {}, faults {}", run.scenario,
                                   spec.text_or("workload", ""), spec.int_or("nodes", 0),
                                   spec.int_or("concurrency", 0),
                                   spec["rate"].is_int() ? spec["rate"].to_json() + "/s" : "max",
                                   spec.text_or("nemesis", "none")),
                       throughput_timelines(comparison, run.scenario));
    }
  page.group("Latency distributions", latency, kSideBySide);
  page.group("Throughput in the first repetition, with faults shaded", timelines, kSideBySide);
}

std::vector<ComparisonRow> run_rows(const TargetComparison& comparison) {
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
  return rows;
}

Document document_of(const TargetComparison& comparison) {
  Document page;
  page.in(kFiles).headline({}, "Comparison: " + comparison_verdicts(comparison));
  page.append(table_of(comparison, comparison_summary_rows(comparison),
                       comparison_summary_key(comparison)));
  Rows notes;
  for (const auto& [title, lines] :
       {std::pair{"Unequal conditions", &comparison.unequal_conditions},
        {"Unequal settings", &comparison.unequal_settings},
        {"Notes", &comparison.notes}}) {
    add_rows(notes, title, *lines, lines == &comparison.notes ? 2 : 3);
    page.in(kDetails).list(title, *lines);
  }
  page.in(kShort).facts(notes);
  Document curves;
  curves.figure("Median", load_curves(comparison, &LoadPoint::p50));
  curves.figure("99th percentile", load_curves(comparison, &LoadPoint::p99));
  page.in(kDetails).group("Latency against offered load", curves, kSideBySide);
  page.group("All metrics",
             table_of(comparison, comparison_detail_rows(comparison), comparison_key(comparison)));
  page.list("The run files differ", comparison.spec_differences);
  add_plots(comparison, page);
  page.in(kHtml).group("Runs", table_of(comparison, run_rows(comparison), ""));
  return page;
}

}  // namespace
}  // namespace report::comparison_page

std::string comparison_verdicts(const TargetComparison& comparison) {
  constexpr const char* kRemarks[] = {"", " (a requirement is not proven)",
                                      " (a requirement is undecided)", " (missed a requirement)"};
  std::vector<std::string> parts;
  for (const ComparedTarget& target : comparison.targets) {
    std::string verdict = target.verdict;
    for (char& c : verdict) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    if (comparison.is_untested(parts.size())) verdict = "no violation";
    parts.push_back(fmt::format("{} {}{}", target.name, verdict,
                                kRemarks[static_cast<size_t>(worst_of(target.requirements))]));
  }
  return fmt::to_string(fmt::join(parts, ", "));
}

std::string comparison_summary_text(const TargetComparison& comparison,
                                    const TextOptions& options) {
  return to_terminal(report::comparison_page::document_of(comparison), report::kShort, options);
}

std::string comparison_text(const TargetComparison& comparison, const TextOptions& options) {
  return to_terminal(report::comparison_page::document_of(comparison), report::kLong, options);
}

std::string comparison_markdown(const TargetComparison& comparison) {
  return to_markdown(report::comparison_page::document_of(comparison));
}

std::string comparison_html(const TargetComparison& comparison) {
  return report::page_start("Comparison: " + comparison_verdicts(comparison)) +
         to_html(report::comparison_page::document_of(comparison)) + report::kPageEnd;
}

}  // namespace assay
