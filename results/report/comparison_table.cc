#include "results/report/comparison_table.h"

#include <algorithm>
#include <cctype>

#include "checkers/base/formatting.h"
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
  if (own.value + baseline.value == 0) return;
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
  if (metric == Metric::kP99 && scope == kScopeFaults) return true;
  if (metric == Metric::kP50 || metric == Metric::kP99)
    return scope == kScopeReads || scope == kScopeWrites;
  const auto is_above_zero = [](const ComparedFigure::Cell& cell) {
    return !cell.samples.empty() && spread_of(cell.samples).max.value > 0;
  };
  if (metric == Metric::kErrors)
    return scope == kScopeFaults ||
           (scope.empty() && std::ranges::any_of(figure.cells, is_above_zero));
  if (metric == Metric::kWriteGap) return scope == kScopeLeader;
  return metric == Metric::kThroughput || metric == Metric::kLostWrites || metric >= Metric::kDisk;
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
  const auto& [samples, difference, ratio] = figure.cells[target];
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
  ComparisonCell cell{
      measurement_text(typical_of(samples, metric_info(figure.id.metric).resolution), unit)};
  if (spread.min.value != spread.max.value)
    cell.spread = fmt::format("({} to {})", measurement_text(spread.min, unit),
                              measurement_text(spread.max, unit));
  const auto is_unclaimed = [&](const ComparedRun& run) {
    return run.role == RunRole::kUnclaimed && run.performance &&
           std::ranges::count(run.performance->faults, figure.id.scope, &FaultInterval::kind) > 0;
  };
  if (std::ranges::any_of(comparison.targets[target].runs, is_unclaimed))
    cell.text += " (not claimed)";
  if (!ratio) return cell;
  const bool higher = difference == Difference::kHigher,
             differs = higher || difference == Difference::kLower;
  // A ratio to next to nothing says nothing.
  if (std::min(spread.median.value, spread_of(figure.cells.front().samples).median.value) >=
      metric_info(figure.id.metric).resolution) {
    cell.difference = ratio->text();
    if (!differs)
      cell.difference += difference == Difference::kWithinNoise ? " within noise" : " inconclusive";
  } else if (differs) {
    cell.difference = higher ? "higher" : "lower";
  }
  if (!differs) return cell;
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
  constexpr std::pair<const char*, const char*> kWordsAndTones[] = {
      {"met", "better"}, {"not proven", ""}, {"UNDECIDED", "unknown"}, {"MISSED", "worse"}};
  const auto& [word, tone] = kWordsAndTones[static_cast<size_t>(result.fulfilment())];
  if (result.is_baseline) return {result.value_text()};
  return {.text = fmt::format("{} ({})", word, result.value_text()), .tone = tone};
}

std::string range_text(const std::set<int64_t>& values) {
  if (values.empty()) return "0";
  return grouped(*values.begin()) + (values.size() > 1 ? " to " + grouped(*values.rbegin()) : "");
}

std::string filled_keys_text(const ComparedTarget& target) {
  std::set<int64_t> keys;
  for (const ComparedRun& run : target.runs)
    if (run.performance && run.role != RunRole::kUnclaimed)
      keys.insert(run.performance->filled_keys);
  return range_text(keys);
}

std::string repetitions_text(const ComparedTarget& target) {
  std::set<int64_t> counts;
  for (const auto& [scenario, count] : target.runs_of_scenarios()) counts.insert(count);
  return range_text(counts);
}

void add_curve_rows(const TargetComparison& comparison, std::vector<ComparisonRow>& rows) {
  std::map<int64_t, std::vector<ComparisonCell>> by_rate;
  const auto time = [](Nanos one) {
    return measurement_text({to_seconds(one)}, MetricUnit::kSeconds);
  };
  for (size_t i = 0; i < comparison.targets.size(); ++i)
    for (const LoadPoint& point : comparison.targets[i].load_curve())
      by_rate.try_emplace(point.offered, comparison.targets.size()).first->second[i] = {
          time(point.p50) + ", " + time(point.p99),
          fmt::format("({} answered)", measurement_text({point.answered}, MetricUnit::kPerSecond))};
  if (by_rate.size() > 1)
    for (const auto& [rate, cells] : by_rate)
      rows.push_back({fmt::format("p50, p99 at {}/s", grouped(rate)), cells});
}

bool is_unequal(const ComparisonRow& row) {
  return std::ranges::count(row.cells, row.cells.front().text, &ComparisonCell::text) <
         std::ssize(row.cells);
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
  add("load", [&](size_t i) { return ComparisonCell{targets[i].load()}; }).prose = true;
  add("version", [&](size_t i) { return ComparisonCell{targets[i].version()}; }).prose = true;
  add("machine", [&](size_t i) { return ComparisonCell{targets[i].machine()}; }).prose = true;
  add("date", [&](size_t i) { return ComparisonCell{targets[i].date()}; }).prose = true;
  add("guarantees", [&](size_t i) { return ComparisonCell{guarantee_tally(comparison, i)}; });
  add("preloaded keys", [&](size_t i) { return ComparisonCell{filled_keys_text(targets[i])}; });
  for (ComparisonRow& row : rows) row.in_summary = true;
  rows.back().in_summary = rows.back().cells.front().text != range_text({});
  add("claims, tested or not", [&](size_t i) {
    return ComparisonCell{targets[i].claims()};
  }).prose = true;
  add("protocol", [&](size_t i) { return ComparisonCell{targets[i].protocol()}; }).prose = true;
  add("min. election timeout",
      [&](size_t i) { return ComparisonCell{election_timeout_text(targets[i])}; });
  const bool has_unequal_elections = is_unequal(rows.back());
  for (ComparisonRow& row : rows) row.in_summary |= is_unequal(row);  // they explain differences
  add("repetitions", [&](size_t i) {
    return ComparisonCell{repetitions_text(targets[i])};
  }).in_summary = true;
  for (size_t r = 0; r < targets.front().requirements.size(); ++r)
    add("require " + targets.front().requirements[r].requirement.text, [&](size_t i) {
      return compared_requirement_cell(targets[i].requirements[r]);
    }).in_summary = true;
  for (const ComparedFigure& figure : comparison.figures) {
    add(figure.id.name(), [&](size_t i) {
      ComparisonCell cell = compared_figure_cell(comparison, figure, i);
      if (figure.id.metric == Metric::kWriteGap && has_unequal_elections) cell.tone.clear();
      if (figure.id.metric == Metric::kDisk && !cell.tone.empty()) {
        cell.tone.clear();
        cell.difference += " with any preallocated files";
      }
      return cell;
    }).in_summary = is_summary_figure(figure);
    rows.back().plain_name = figure.id.plain_name();
  }
  add_curve_rows(comparison, rows);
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
  std::set<std::string> timeouts;
  for (const ComparedTarget& target : comparison.targets)
    if (target.header()["timing"].int_or("election_timeout_min", 0) > 0)
      timeouts.insert(election_timeout_text(target));
  std::string key = fmt::format(
      "Geometric means, and ratios to {} [99% confidence]. Refused requests count as errors and "
      "have no latency.",
      printable(comparison.targets.front().name));
  for (const ComparedFigure& figure : comparison.figures) {
    if (!is_summary_figure(figure)) continue;
    if (figure.id.metric == Metric::kP99 && figure.id.scope == kScopeFaults)
      key += " p99@faults is the latency under faults.";
    if (figure.id.metric != Metric::kWriteGap) continue;
    key += " write-gap@leader is the longest time without a write while the leader is hit.";
    if (timeouts.size() > 1)
      key +=
          " Write gaps follow the election timeouts, which differ: --roles slow-elections asks "
          "every store for 1 s.";
  }
  return key;
}

std::string comparison_key(const TargetComparison& comparison) {
  return fmt::format(
      "Values are geometric means (smallest to largest sample), compared with {}. Latency without "
      "@ is "
      "that of a healthy cluster. "
      ">= marks a write gap that lasted until the heal, or lost writes on which the nodes "
      "disagree. "
      "<= marks a write gap that may include the clients' timeout. Verdicts cover these runs only.",
      printable(comparison.targets.front().name));
}

std::string run_report_url(const std::string& folder) {
  return folder.empty() ? "" : url_path(folder) + "/report.html";
}

}  // namespace assay::report
