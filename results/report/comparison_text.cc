// A comparison for the terminal and as Markdown.
#include <algorithm>

#include "checkers/history/formatting.h"
#include "results/report/comparison_table.h"
#include "results/report/markup.h"

namespace assay {
namespace {

std::string comparison_bullets(const char* title, const std::vector<std::string>& lines,
                               std::string (*safe)(std::string_view)) {
  if (lines.empty()) return "";
  std::string text = fmt::format("{}:\n", title);
  for (const std::string& line : lines) text += fmt::format("- {}\n", safe(line));
  return text + "\n";
}

std::string comparison_cell_text(const report::ComparisonCell& cell) {
  return fmt::format("{}{}{}{}{}", cell.text, cell.spread.empty() ? "" : " ", cell.spread,
                     cell.difference.empty() ? "" : " ", cell.difference);
}

std::string comparison_columns(const std::vector<std::vector<std::string>>& table) {
  std::vector<size_t> widths(table.front().size());
  for (const auto& row : table)
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  std::string text;
  for (const auto& row : table) {
    for (size_t i = 0; i + 1 < row.size(); ++i)
      text += fmt::format("{:<{}}  ", report::printable(row[i]), widths[i]);
    text += report::printable(row.back()) + "\n";
  }
  return text;
}

}  // namespace

std::string comparison_text(const TargetComparison& comparison) {
  std::vector<std::vector<std::string>> table(1, {""});
  for (const ComparedTarget& target : comparison.targets) table[0].push_back(target.name);
  std::string prose;
  for (const report::ComparisonRow& row : report::comparison_rows(comparison)) {
    std::vector<std::string> cells{row.label};
    for (const report::ComparisonCell& cell : row.cells)
      cells.push_back(comparison_cell_text(cell));
    if (!row.prose) table.push_back(cells);
    for (size_t i = 1; row.prose && i < cells.size(); ++i)
      if (!cells[i].empty())
        prose +=
            report::printable(fmt::format("{}, {}: {}", table[0][i], row.label, cells[i])) + "\n";
  }
  return fmt::format(
      "{}{}\n{}\n\n{}\n{}",
      comparison_bullets("The specs differ", comparison.spec_differences, report::printable),
      comparison_columns(table), report::comparison_key(comparison), prose,
      comparison_bullets("Notes", comparison.notes, report::printable));
}

std::string comparison_markdown(const TargetComparison& comparison) {
  const auto safe = report::markdown_text;
  std::string table = "| |", rule = "\n|---|";
  for (const ComparedTarget& target : comparison.targets) {
    table += fmt::format(" {} |", safe(target.name));
    rule += "---|";
  }
  table += rule;
  for (const report::ComparisonRow& row : report::comparison_rows(comparison)) {
    table += fmt::format("\n| {} |", safe(row.label));
    for (const report::ComparisonCell& cell : row.cells) {
      const std::string text = safe(comparison_cell_text(cell));
      table += cell.link.empty() ? fmt::format(" {} |", text)
                                 : fmt::format(" [{}]({}) |", text, cell.link);
    }
  }
  return fmt::format("## Comparison\n\n{}{}\n\n{}\n\n{}",
                     comparison_bullets("The specs differ", comparison.spec_differences, safe),
                     table, safe(report::comparison_key(comparison)),
                     comparison_bullets("Notes", comparison.notes, safe));
}

}  // namespace assay
