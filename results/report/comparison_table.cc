#include "results/report/comparison_table.h"

#include <algorithm>
#include <cctype>

#include "checkers/history/formatting.h"
#include "results/report/markup.h"

namespace assay::report {
namespace {

ComparisonCell compared_figure_cell(const TargetComparison& comparison,
                                    const ComparedFigure& figure, size_t target) {
  const auto& [samples, difference] = figure.cells[target];
  if (samples.empty()) {
    const auto names_fault = [&](const std::string& line) {
      return line.starts_with(figure.id.scope + ":");
    };
    return {std::ranges::any_of(comparison.targets[target].skipped, names_fault)
                ? "fault not possible"
                : "not measured"};
  }
  const MetricUnit unit = metric_info(figure.id.metric).unit;
  const Spread spread = spread_of(samples);
  ComparisonCell cell{measurement_text(spread.median, unit)};
  if (spread.min.value != spread.max.value)
    cell.spread = fmt::format("({} to {})", measurement_text(spread.min, unit),
                              measurement_text(spread.max, unit));
  if (difference == Difference::kWithinNoise) cell.difference = "within noise";
  if (difference == Difference::kUndetermined && target > 0 && samples.size() > 1)
    cell.difference = "inconclusive";
  if (difference != Difference::kHigher && difference != Difference::kLower) return cell;

  const bool higher = difference == Difference::kHigher;
  const double baseline = spread_of(figure.cells.front().samples).median.value;
  const double own = spread.median.value;
  if (baseline > 0 && own > 0)
    cell.difference = fmt::format("{:.1f}x ", higher ? own / baseline : baseline / own);
  cell.difference += higher ? "higher" : "lower";
  cell.tone = higher == (figure.id.metric == Metric::kThroughput) ? "better" : "worse";
  return cell;
}

ComparisonCell compared_verdict_cell(const std::string& verdict, const std::string& folder) {
  ComparisonCell cell{.text = verdict, .link = run_report_url(folder)};
  if (verdict == ComparedGuarantee::Cell().verdict || verdict == "not claimed") return cell;
  cell.tone = verdict;
  for (char& c : cell.text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return cell;
}

ComparisonCell compared_requirement_cell(const RequirementResult& result) {
  const MetricUnit unit = metric_info(result.requirement.figure.metric).unit;
  return {.text = result.met() ? "met" : "MISSED",
          .spread = fmt::format(
              "({})", result.worst ? measurement_text(*result.worst, unit) : "not measured"),
          .tone = result.met() ? "better" : "worse"};
}

// It explains most of a write gap, and some targets choose it at random for each seed.
std::string election_timeout_text(const ComparedTarget& target) {
  Nanos least = kNever, most;
  for (const ComparedRun& run : target.runs) {
    const Nanos timeout{run.header["timing"].int_or("election_timeout_min", 0)};
    if (timeout > Nanos{}) least = std::min(least, timeout);
    most = std::max(most, timeout);
  }
  if (least == kNever) return "not stated";
  return format_duration(least) + (most == least ? "" : " to " + format_duration(most));
}

}  // namespace

std::vector<ComparisonRow> comparison_rows(const TargetComparison& comparison) {
  const auto& targets = comparison.targets;
  std::vector<ComparisonRow> rows;
  const auto add = [&](const std::string& label, const auto& cell_of) -> ComparisonRow& {
    rows.push_back({label});
    for (size_t i = 0; i < targets.size(); ++i) rows.back().cells.push_back(cell_of(i));
    return rows.back();
  };
  add("verdict", [&](size_t i) { return compared_verdict_cell(targets[i].verdict, ""); });
  if (std::ranges::any_of(targets,
                          [](const auto& target) { return target.deciding_run() != nullptr; }))
    add("reason", [&](size_t i) -> ComparisonCell {
      const ComparedRun* run = targets[i].deciding_run();
      if (run == nullptr) return {};
      return {.text = shortened(run->witness, 300), .link = run_report_url(run->folder)};
    }).prose = true;
  add("checked against", [&](size_t i) { return ComparisonCell{targets[i].claims()}; }).prose =
      true;
  add("protocol", [&](size_t i) { return ComparisonCell{targets[i].protocol()}; }).prose = true;
  add("min. election timeout",
      [&](size_t i) { return ComparisonCell{election_timeout_text(targets[i])}; });
  add("repetitions",
      [&](size_t i) { return ComparisonCell{std::to_string(targets[i].repetitions().size())}; });
  for (size_t r = 0; r < targets.front().requirements.size(); ++r)
    add("require " + targets.front().requirements[r].requirement.text,
        [&](size_t i) { return compared_requirement_cell(targets[i].requirements[r]); });
  for (const ComparedFigure& figure : comparison.figures)
    add(figure.id.name(), [&](size_t i) { return compared_figure_cell(comparison, figure, i); });
  for (const ComparedGuarantee& row : comparison.guarantees)
    add(row.label,
        [&](size_t i) { return compared_verdict_cell(row.cells[i].verdict, row.cells[i].folder); });
  return rows;
}

std::string comparison_key(const TargetComparison& comparison) {
  return fmt::format(
      "Figures are medians (smallest to largest sample), compared with {}. Latency without @ is "
      "that of a healthy cluster.\n"
      ">= marks a write gap that lasted until the heal, or lost writes on which the nodes "
      "disagree.\n"
      "<= marks a write gap that may include the clients' timeout. Verdicts cover these runs only.",
      printable(comparison.targets.front().name));
}

std::string run_report_url(const std::string& folder) {
  std::string url;
  for (const unsigned char c : folder) {
    const bool plain =
        std::isalnum(c) != 0 || std::string_view("/.-_+").find(c) != std::string_view::npos;
    url += plain ? std::string(1, c) : fmt::format("%{:02X}", c);
  }
  return url.empty() ? url : url + "/report.html";
}

}  // namespace assay::report
