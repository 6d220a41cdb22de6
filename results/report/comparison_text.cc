// A comparison for the terminal and as Markdown.
#include <algorithm>
#include <cctype>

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

using ComparisonRows = std::vector<report::ComparisonRow>;

std::string comparison_text_table(const TargetComparison& comparison, const ComparisonRows& rows) {
  std::vector<std::vector<std::string>> table(1, {""});
  for (const ComparedTarget& target : comparison.targets) table[0].push_back(target.name);
  std::string prose;
  const auto add_prose = [&](const std::string& label, const std::string& text) {
    if (!text.empty()) prose += report::printable(fmt::format("{}: {}", label, text)) + "\n";
  };
  for (const report::ComparisonRow& row : rows) {
    std::vector<std::string> cells{row.label};
    for (const report::ComparisonCell& cell : row.cells)
      cells.push_back(comparison_cell_text(cell));
    if (!row.prose) {
      table.push_back(cells);
    } else if (row.is_shared()) {
      add_prose(row.label, cells[1]);
    } else {
      for (size_t i = 1; i < cells.size(); ++i)
        add_prose(fmt::format("{}, {}", table[0][i], row.label), cells[i]);
    }
  }
  return comparison_columns(table) + prose;
}

std::string comparison_markdown_table(const TargetComparison& comparison,
                                      const ComparisonRows& rows) {
  const auto safe = report::markdown_text;
  std::string table = "| |", rule = "\n|---|";
  for (const ComparedTarget& target : comparison.targets) {
    table += fmt::format(" {} |", safe(target.name));
    rule += "---|";
  }
  table += rule;
  for (const report::ComparisonRow& row : rows) {
    table += fmt::format("\n| {} |", safe(row.label));
    for (const report::ComparisonCell& cell : row.cells) {
      const std::string text = safe(comparison_cell_text(cell));
      table += cell.link.empty() ? fmt::format(" {} |", text)
                                 : fmt::format(" [{}]({}) |", text, cell.link);
    }
  }
  return table;
}

std::string comparison_opening(const TargetComparison& comparison) {
  return fmt::format("{}{}\n",
                     comparison_text_table(comparison, report::comparison_summary_rows(comparison)),
                     report::comparison_summary_key(comparison));
}

}  // namespace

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

std::string comparison_summary_text(const TargetComparison& comparison) {
  std::string text = comparison_opening(comparison);
  const auto add = [&](const char* label, const std::vector<std::string>& lines, size_t max) {
    for (size_t i = 0; i < std::min(lines.size(), max); ++i) {
      const bool more = i + 1 == max && lines.size() > max;
      text += fmt::format("{}: {}{}\n", label, report::printable(lines[i]),
                          more ? fmt::format(" (and {} more)", lines.size() - max) : "");
    }
  };
  add("Unequal conditions", comparison.unequal_conditions, 3);
  add("Unequal settings", comparison.unequal_settings, 3);
  add("Note", comparison.notes, 2);
  return text;
}

std::string comparison_text(const TargetComparison& comparison) {
  return fmt::format(
      "{}\n{}\n{}\n\n{}{}", comparison_opening(comparison),
      comparison_text_table(comparison, report::comparison_detail_rows(comparison)),
      report::comparison_key(comparison),
      comparison_bullets("The specs differ", comparison.spec_differences, report::printable),
      comparison_bullets("Notes", comparison.notes, report::printable));
}

std::string comparison_markdown(const TargetComparison& comparison) {
  const auto safe = report::markdown_text;
  return fmt::format(
      "## Comparison: {}\n\n{}\n\n{}\n\n{}{}### All figures\n\n{}\n\n{}\n\n{}",
      safe(comparison_verdicts(comparison)),
      comparison_markdown_table(comparison, report::comparison_summary_rows(comparison)),
      safe(report::comparison_summary_key(comparison)),
      comparison_bullets("Unequal conditions", comparison.unequal_conditions, safe) +
          comparison_bullets("Unequal settings", comparison.unequal_settings, safe),
      comparison_bullets("Notes", comparison.notes, safe),
      comparison_markdown_table(comparison, report::comparison_detail_rows(comparison)),
      safe(report::comparison_key(comparison)),
      comparison_bullets("The specs differ", comparison.spec_differences, safe));
}

}  // namespace assay
