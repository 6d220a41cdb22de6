#include "results/report/usage_plots.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/cluster/soak.h"
#include "results/report/axis.h"
#include "results/report/html_elements.h"
#include "results/report/markup.h"
#include "results/report/svg.h"

namespace assay::report {
namespace {

double in_minutes(Nanos time) { return to_seconds(time) / 60; }

std::string usage_plot(const std::vector<UsageSample>& samples, const ResourceInfo& info,
                       Nanos steady_since, double width) {
  const Box area{74, 8, width - 126, 130};
  const auto amount = [&](const UsageSample& sample) {
    return static_cast<double>(sample.amounts[info.resource]) / static_cast<double>(info.unit);
  };
  const double most = amount(std::ranges::max(samples, {}, amount)) * 1.05,
               bottom = area.y + area.height;
  if (most <= 0) return "";
  const Axis x = Axis::linear(0, in_minutes(samples.back().age), area.x, area.x + area.width);
  const auto y = [&](double value) { return bottom - area.height * value / most; };
  Svg svg;
  for (const auto ticks = round_ticks(0, most, 4); const double tick : ticks) {
    svg.line({area.x, y(tick)}, {x.x_to(), y(tick)}, "grid");
    svg.text({area.x - 8, y(tick) + 4}, fixed(tick, decimals_of(ticks)) + info.unit_name,
             "tick end");
  }
  for (const auto ticks = round_ticks(0, x.to(), 10); const double tick : ticks)
    svg.text({x.x(tick), bottom + 16}, fixed(tick, decimals_of(ticks)) + " min", "tick mid");
  if (const double steady = x.x(in_minutes(steady_since)); steady_since > Nanos{}) {
    svg.line({steady, area.y}, {steady, bottom}, "q q99");
    svg.text({steady + 5, area.y + 8}, "filled", "tick");
  }
  std::map<std::string_view, Path> paths;
  for (const UsageSample& sample : samples) {
    if (amount(sample) < 0) continue;
    Path& path = paths[sample.node.text()];
    const Point point{x.x(in_minutes(sample.age)), y(amount(sample))};
    path.empty() ? path.move(point) : path.line(point);
  }
  for (int index = 0; const auto& [node, path] : paths) {
    const std::string style = fmt::format("q node-{}", index % 5);
    svg.path(path, style, node);
    const double row = area.y + 6 + 13 * index++;
    if (node.empty() || row > bottom) continue;
    svg.line({x.x_to() + 6, row}, {x.x_to() + 18, row}, style);
    svg.text({x.x_to() + 22, row + 4}, shortened(node, 5), "tick");
  }
  return figure(capitalised(info.title), svg.finish(width, bottom + 22, info.title), "plot");
}

}  // namespace

std::string usage_plots_html(const History& history, double width) {
  const std::optional<SoakRecord> soak = soak_record(history.header());
  std::vector<UsageSample> samples = usage_samples(history);
  if (samples.empty() || (!soak && samples.back().age < kGrowthSpanMin / 2)) return "";
  samples = thinned(samples, std::max(seconds(1), samples.back().age / 600));
  std::string html = "<h2>Resources over the cluster's life</h2>\n";
  for (const ResourceInfo& info : kResources)
    html += usage_plot(samples, info, soak ? soak->steady_since : Nanos{}, width);
  return html;
}

}  // namespace assay::report
