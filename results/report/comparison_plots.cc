#include "results/report/comparison_plots.h"

#include <algorithm>
#include <cmath>

#include "checkers/history/formatting.h"
#include "results/report/lanes.h"
#include "results/report/markup.h"

namespace assay::report {
namespace {

constexpr double kComparedWidth = 600;
constexpr double kComparedLeft = 64;
constexpr double kComparedRight = 576;

std::string target_class(std::string_view shape, size_t target) {
  return fmt::format("{} t{}", shape, target % 5);
}

void extend_curve(Path& path, Point point) { path.empty() ? path.move(point) : path.line(point); }

}  // namespace

std::string latency_distributions(const TargetComparison& comparison, const std::string& scope) {
  std::vector<LatencyDistribution> histograms;
  std::vector<std::string> swatches;
  int low = 18, high = 0;  // powers of ten of nanoseconds
  for (const ComparedTarget& target : comparison.targets) {
    swatches.push_back(target_class("swatch", swatches.size()));
    LatencyDistribution& all = histograms.emplace_back();
    for (const Repetition& runs : target.repetitions()) all.merge(requests_in(runs, scope).latency);
    if (all.count() == 0) continue;
    low = std::min(low, static_cast<int>(std::log10(all.quantile(0).count)));
    high = std::max(high, static_cast<int>(std::log10(all.quantile(0.999).count)) + 1);
  }
  if (low >= high) return "";

  constexpr double kPlotTop = 10, kPlotBottom = 200;
  const Axis nines = Axis::linear(0, 3, kComparedLeft, kComparedRight);
  const auto y = [&](double power) {
    return kPlotBottom - (power - low) / (high - low) * (kPlotBottom - kPlotTop);
  };
  Svg svg;
  for (int power = low; power <= high; ++power) {
    svg.line({kComparedLeft, y(power)}, {kComparedRight, y(power)}, "grid");
    svg.text({kComparedLeft - 6, y(power) + 4},
             format_duration({std::llround(std::pow(10, power))}), "tick end");
  }
  for (const MetricInfo& info : all_metrics()) {
    if (info.quantile == 0) continue;
    const double x = nines.x(-std::log10(1 - info.quantile));
    svg.line({x, kPlotTop}, {x, kPlotBottom}, "grid");
    svg.text({x, kPlotBottom + 14}, info.name, "tick mid");
  }
  std::vector<LegendItem> legend;
  for (size_t i = 0; i < histograms.size(); ++i) {
    if (histograms[i].count() == 0) continue;
    Path curve;
    for (int step = 0; step <= 120; ++step) {
      const Nanos latency = histograms[i].quantile(1 - std::pow(10, -step / 40.0));
      extend_curve(curve, {nines.x(step / 40.0), y(std::log10(latency.count))});
    }
    svg.path(curve, target_class("curve", i), comparison.targets[i].name);
    legend.push_back({swatches[i], comparison.targets[i].name});
  }
  const double height =
      draw_legend(svg, legend, {kComparedLeft, kPlotBottom + 30}, kComparedRight - kComparedLeft);
  return svg.finish(kComparedWidth, kPlotBottom + 34 + height, "latency by percentile");
}

std::string throughput_timelines(const TargetComparison& comparison, const std::string& scenario) {
  std::map<size_t, const Performance*> shown;  // by target
  double span = 0, top = 1;
  for (size_t i = 0; i < comparison.targets.size(); ++i) {
    for (const ComparedRun& run : comparison.targets[i].runs) {
      if (run.scenario != scenario || !run.performance || run.performance->timeline.empty())
        continue;
      shown[i] = &*run.performance;
      span = std::max(span, to_seconds(run.performance->end - run.performance->begin));
      top = std::max(top, std::ranges::max(run.performance->timeline));
      break;
    }
  }
  if (shown.empty()) return "";

  constexpr double kStripHeight = 64, kStripTitle = 20;
  const double height = shown.size() * (kStripHeight + kStripTitle);
  const Axis time = Axis::linear(0, span, kComparedLeft, kComparedRight);
  Box area{kComparedLeft, kStripTitle, kComparedRight - kComparedLeft, kStripHeight};
  Svg svg;
  draw_time_axis(svg, time, {area.x, area.y, area.width, height - kStripTitle});
  for (const auto& [target, run] : shown) {
    const double begin = to_seconds(run->begin), base = area.y + area.height;
    draw_fault_bands(svg, run->faults,
                     Axis::linear(begin, begin + span, kComparedLeft, kComparedRight), area);
    svg.text({area.x + 4, area.y - 4}, comparison.targets[target].name, "strong");
    svg.text({area.x - 6, area.y + 8}, measurement_text({top}, MetricUnit::kPerSecond), "tick end");
    svg.text({area.x - 6, base}, "0", "tick end");
    svg.line({kComparedLeft, base}, {kComparedRight, base}, "base");
    Path curve;
    for (size_t i = 0; i < run->timeline.size(); ++i)
      extend_curve(curve, {time.x((i + 0.5) * to_seconds(run->timeline_step)),
                           base - run->timeline[i] / top * area.height});
    svg.path(curve, target_class("curve", target));
    area.y += kStripHeight + kStripTitle;
  }
  return svg.finish(kComparedWidth, height + 20, "throughput over time");
}

}  // namespace assay::report
