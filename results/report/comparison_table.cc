#include "results/report/comparison_table.h"

#include <algorithm>
#include <cctype>

#include "checkers/history/formatting.h"
#include "results/report/markup.h"

namespace assay::report {
namespace {

// Refusals have no latency, so a store that refuses more can look faster.
void add_error_rates(const TargetComparison& comparison, const ComparedFigure& latency,
                     size_t target, ComparisonCell& cell) {
  const auto errors = std::ranges::find_if(comparison.figures, [&](const ComparedFigure& figure) {
    return figure.id.metric == Metric::kErrors && figure.id.scope == latency.id.scope;
  });
  if (errors == comparison.figures.end() || errors->cells[0].samples.empty() ||
      errors->cells[target].samples.empty()) {
    cell.difference += " (errors not measured)";
    return;
  }
  const Measurement own = spread_of(errors->cells[target].samples).median;
  const Measurement baseline = spread_of(errors->cells[0].samples).median;
  cell.difference += fmt::format(" (errors {} vs {})", measurement_text(own, MetricUnit::kPercent),
                                 measurement_text(baseline, MetricUnit::kPercent));
  const bool slower = latency.cells[target].difference == Difference::kHigher;
  const double more_errors_of_faster = (baseline.value - own.value) * (slower ? 1 : -1);
  if (more_errors_of_faster > metric_info(Metric::kErrors).resolution) cell.tone.clear();
}

bool is_summary_figure(const ComparedFigure& figure) {
  const auto& [metric, scope] = figure.id;
  const auto is_measured = [](const ComparedFigure::Cell& cell) { return !cell.samples.empty(); };
  if (std::ranges::none_of(figure.cells, is_measured)) return false;
  if (metric == Metric::kP99 || metric == Metric::kErrors) return scope != kScopeSaturated;
  if (metric == Metric::kWriteGap) return scope == kScopeLeader;
  return metric == Metric::kThroughput || metric == Metric::kLostWrites;
}

// "1 invalid, 9 not tested, 2 valid"
std::string guarantee_tally(const TargetComparison& comparison, size_t target) {
  std::map<std::string, int> counts;
  for (const ComparedGuarantee& row : comparison.guarantees) ++counts[row.cells[target].verdict];
  std::vector<std::string> parts;
  parts.reserve(counts.size());
  for (const auto& [verdict, count] : counts) parts.push_back(fmt::format("{} {}", count, verdict));
  return fmt::to_string(fmt::join(parts, ", "));
}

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
  if (metric_info(figure.id.metric).quantile > 0) add_error_rates(comparison, figure, target, cell);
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
  return {.text = fmt::format("{} ({})", result.met() ? "met" : "MISSED", result.value_text()),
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

std::vector<ComparisonRow> comparison_rows(const TargetComparison& comparison) {
  const auto& targets = comparison.targets;
  std::vector<ComparisonRow> rows;
  const auto add = [&](const std::string& label, const auto& cell_of) -> ComparisonRow& {
    rows.push_back({label});
    for (size_t i = 0; i < targets.size(); ++i) rows.back().cells.push_back(cell_of(i));
    return rows.back();
  };
  add("verdict", [&](size_t i) {
    return comparison.is_untested(i) ? ComparisonCell{"no violation"}
                                     : compared_verdict_cell(targets[i].verdict, "");
  });
  if (std::ranges::any_of(targets,
                          [](const auto& target) { return target.deciding_run() != nullptr; }))
    add("reason", [&](size_t i) -> ComparisonCell {
      const ComparedRun* run = targets[i].deciding_run();
      if (run == nullptr) return {};
      return {.text = shortened(run->witness, 300), .link = run_report_url(run->folder)};
    }).prose = true;
  add("version", [&](size_t i) { return ComparisonCell{targets[i].version()}; }).prose = true;
  add("machine", [&](size_t i) { return ComparisonCell{targets[i].machine()}; }).prose = true;
  add("date", [&](size_t i) { return ComparisonCell{targets[i].date()}; }).prose = true;
  add("guarantees", [&](size_t i) { return ComparisonCell{guarantee_tally(comparison, i)}; });
  for (ComparisonRow& row : rows) row.in_summary = true;
  add("claims, tested or not", [&](size_t i) {
    return ComparisonCell{targets[i].claims()};
  }).prose = true;
  add("protocol", [&](size_t i) { return ComparisonCell{targets[i].protocol()}; }).prose = true;
  add("min. election timeout",
      [&](size_t i) { return ComparisonCell{election_timeout_text(targets[i])}; });
  add("repetitions", [&](size_t i) {
    return ComparisonCell{std::to_string(targets[i].repetitions().size())};
  }).in_summary = true;
  for (size_t r = 0; r < targets.front().requirements.size(); ++r)
    add("require " + targets.front().requirements[r].requirement.text, [&](size_t i) {
      return compared_requirement_cell(targets[i].requirements[r]);
    }).in_summary = true;
  for (const ComparedFigure& figure : comparison.figures)
    add(figure.id.name(), [&](size_t i) {
      return compared_figure_cell(comparison, figure, i);
    }).in_summary = is_summary_figure(figure);
  for (const ComparedGuarantee& row : comparison.guarantees)
    add(row.label,
        [&](size_t i) { return compared_verdict_cell(row.cells[i].verdict, row.cells[i].folder); });
  return rows;
}

}  // namespace

bool ComparisonRow::is_shared() const {
  return prose && std::ranges::all_of(cells, [&](const ComparisonCell& cell) {
           return cell.text == cells.front().text && cell.link.empty();
         });
}

std::vector<ComparisonRow> comparison_summary_rows(const TargetComparison& comparison) {
  std::vector<ComparisonRow> rows = comparison_rows(comparison);
  std::erase_if(rows, [](const ComparisonRow& row) { return !row.in_summary; });
  for (ComparisonRow& row : rows)
    for (ComparisonCell& cell : row.cells) cell.spread.clear();
  return rows;
}

std::vector<ComparisonRow> comparison_detail_rows(const TargetComparison& comparison) {
  std::vector<ComparisonRow> rows = comparison_rows(comparison);
  std::erase_if(rows, [](const ComparisonRow& row) { return row.prose && row.in_summary; });
  return rows;
}

std::string comparison_summary_key(const TargetComparison& comparison) {
  return fmt::format(
      "Medians, compared with {}. Refused requests count as errors and have no latency.",
      printable(comparison.targets.front().name));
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
