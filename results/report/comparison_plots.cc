#include "results/report/comparison_plots.h"

#include <algorithm>
#include <cmath>

#include "checkers/base/formatting.h"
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

// Curves of the targets over a logarithmic axis of latency.
class LatencyPlot {
 public:
  explicit LatencyPlot(const TargetComparison& comparison) : targets_(comparison.targets) {}

  // A point with a title gets a dot.
  void add(size_t target, double x, Nanos latency, std::string title = "") {
    const double power = std::log10(std::max<int64_t>(1, latency.count));
    low_ = std::min(low_, static_cast<int>(power));
    high_ = std::max(high_, static_cast<int>(power) + 1);
    curves_[target].emplace_back(Point{x, power}, std::move(title));
  }

  void tick(double x, std::string_view name) {
    svg_.line({x, kTop}, {x, kBottom}, "grid");
    svg_.text({x, kBottom + 14}, name, "tick mid");
  }

  std::string finish(std::string_view label) {
    if (curves_.empty()) return "";
    for (int power = low_; power <= high_; ++power) {
      svg_.line({kComparedLeft, y(power)}, {kComparedRight, y(power)}, "grid");
      svg_.text({kComparedLeft - 6, y(power) + 4},
                format_duration({std::llround(std::pow(10, power))}), "tick end");
    }
    std::vector<std::string> swatches(targets_.size());
    std::vector<LegendItem> legend;
    for (const auto& [target, points] : curves_) {
      swatches[target] = target_class("swatch", target);
      Path curve;
      for (const auto& [point, title] : points) {
        extend_curve(curve, {point.x, y(point.y)});
        if (!title.empty()) svg_.dot({point.x, y(point.y)}, 3.5, swatches[target], title);
      }
      svg_.path(curve, target_class("curve", target), targets_[target].name);
      legend.push_back({swatches[target], targets_[target].name});
    }
    const double height =
        draw_legend(svg_, legend, {kComparedLeft, kBottom + 30}, kComparedRight - kComparedLeft);
    return svg_.finish(kComparedWidth, kBottom + 34 + height, label);
  }

 private:
  static constexpr double kTop = 10, kBottom = 200;
  double y(double power) const {
    return kBottom - (power - low_) / (high_ - low_) * (kBottom - kTop);
  }

  const std::vector<ComparedTarget>& targets_;
  std::map<size_t, std::vector<std::pair<Point, std::string>>> curves_;
  int low_ = 18, high_ = 0;  // powers of ten of nanoseconds
  Svg svg_;
};

}  // namespace

std::string latency_distributions(const TargetComparison& comparison, const std::string& scope) {
  LatencyPlot plot(comparison);
  const Axis nines = Axis::linear(0, 3, kComparedLeft, kComparedRight);
  for (const MetricInfo& info : all_metrics())
    if (info.quantile > 0) plot.tick(nines.x(-std::log10(1 - info.quantile)), info.name);
  for (size_t i = 0; i < comparison.targets.size(); ++i) {
    LatencyDistribution all;
    for (const Repetition& runs : comparison.targets[i].repetitions({Metric::kP50, scope}))
      all.merge(requests_in(runs, scope).latency);
    for (int step = 0; step <= 120 && all.count() > 0; ++step)
      plot.add(i, nines.x(step / 40.0), all.quantile(1 - std::pow(10, -step / 40.0)));
  }
  return plot.finish("latency by percentile");
}

std::string load_curves(const TargetComparison& comparison, Nanos LoadPoint::*latency) {
  double top = 0;
  for (const ComparedTarget& target : comparison.targets)
    if (const auto curve = target.load_curve(); curve.size() > 1)
      top = std::max(top, 1.05 * curve.back().offered);
  if (top == 0) return "";
  LatencyPlot plot(comparison);
  const Axis rates = Axis::linear(0, top, kComparedLeft, kComparedRight);
  for (const double rate : round_ticks(0, top, 5))
    plot.tick(rates.x(rate), measurement_text({rate}, MetricUnit::kPerSecond));
  for (size_t i = 0; i < comparison.targets.size(); ++i)
    for (const LoadPoint& point : comparison.targets[i].load_curve())
      plot.add(i, rates.x(point.offered), point.*latency,
               fmt::format("{} at {}/s", format_duration(point.*latency), grouped(point.offered)));
  return plot.finish("latency by offered load");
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
