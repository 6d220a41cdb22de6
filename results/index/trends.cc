#include "results/index/trends.h"

#include <algorithm>
#include <set>
#include <span>

#include "checkers/base/formatting.h"
#include "checkers/base/time.h"
#include "results/report/labels.h"
#include "results/report/markup.h"

namespace assay {
namespace {

constexpr size_t kVersionsShown = 60;
constexpr std::string_view kBarStart = R"(<td><svg width="160" height="12" aria-hidden="true">)";

using TrendMeasure = std::vector<int64_t> VersionTrend::*;
constexpr TrendMeasure kTrendMeasures[] = {&VersionTrend::read_us, &VersionTrend::write_us,
                                           &VersionTrend::recovery_us};

int64_t nearest_rank(const std::vector<int64_t>& sorted, size_t percent) {
  return sorted.empty() ? 0 : sorted[(sorted.size() * percent + 99) / 100 - 1];
}

std::string verdict_bar(const VersionTrend& trend) {
  double total = 0, x = 0;
  for (const auto& [state, count] : trend.runs) total += count;
  std::string bars, label;
  for (const auto& [state, count] : trend.runs) {
    // The minimum keeps one failure among thousands of runs visible.
    constexpr double kPercentMin = 2;
    const double width = kPercentMin + (100 - kPercentMin * trend.runs.size()) * count / total;
    bars += fmt::format(R"(<rect class="{}" x="{:.1f}%" width="{:.1f}%" height="12"/>)",
                        state_name(state), x, width);
    label += fmt::format("{}{} {}", label.empty() ? "" : ", ", report::grouped(count),
                         state_name(state));
    x += width;
  }
  return fmt::format("{}{}</svg>{}</td>", kBarStart, bars, label);
}

std::string measure_bar(const VersionTrend& trend, TrendMeasure measure,
                        std::span<const VersionTrend> all) {
  const std::vector<int64_t>& values = trend.*measure;
  if (values.empty()) return "<td>not measured</td>";
  int64_t scale = 1;
  for (const VersionTrend& other : all) scale = std::max(scale, nearest_rank(other.*measure, 90));
  const auto x = [&](size_t percent) { return 100.0 * nearest_rank(values, percent) / scale; };
  const auto text = [&](size_t percent) {
    return format_duration(microseconds(nearest_rank(values, percent)));
  };
  return fmt::format(R"({}<rect width="{:.1f}%" height="12"/>)"
                     R"(<line x1="{:.1f}%" x2="{:.1f}%" y1="6" y2="6"/></svg>{} ({} to {})</td>)",
                     kBarStart, x(50), x(10), x(90), text(50), text(10), text(90));
}

bool is_measured(const IndexEntry& run) {
  return run.state == EntryState::kValid && !run.negative_control;
}

// Tests differ far more than versions do. So times come from the tests that most versions of a
// store have passed, and only from the versions that have passed most of those.
class CommonTests {
 public:
  CommonTests(const ResultIndex& index, const std::string& store) {
    std::map<std::string, std::set<std::string>> by_version;
    std::map<std::string, size_t> versions_with;
    for (const IndexEntry& run : index.runs)
      if (is_measured(run) && run.store_label() == store &&
          by_version[run.version].insert(run.test).second)
        ++versions_with[run.test];
    for (const auto& [test, count] : versions_with)
      if (2 * count > by_version.size()) tests_.insert(test);
    const auto is_common = [this](const std::string& test) { return tests_.contains(test); };
    for (const auto& [version, tests] : by_version)
      if (4 * std::ranges::count_if(tests, is_common) >= 3 * std::ssize(tests_))
        versions_.insert(version);
  }

  bool include(const IndexEntry& run) const {
    return is_measured(run) && tests_.contains(run.test) && versions_.contains(run.version);
  }

 private:
  std::set<std::string> tests_, versions_;
};

}  // namespace

std::map<std::string, std::vector<VersionTrend>> version_trends(const ResultIndex& index) {
  std::map<std::string, std::vector<VersionTrend>> stores;
  std::map<std::pair<std::string, std::string>, size_t> positions;
  std::map<std::string, CommonTests> common;
  for (const IndexEntry& run : index.runs) {
    if (run.negative_control || run.store.empty()) continue;
    auto& versions = stores[run.store_label()];
    const auto [position, is_new] =
        positions.try_emplace({run.store_label(), run.version}, versions.size());
    if (is_new)
      versions.push_back(
          {.version = run.version, .first_run = run.started, .simulated = run.simulated});
    VersionTrend& trend = versions[position->second];
    ++trend.runs[run.state];
    if (!common.try_emplace(run.store_label(), index, run.store_label()).first->second.include(run))
      continue;
    if (run.read_us) trend.read_us.push_back(*run.read_us);
    if (run.write_us) trend.write_us.push_back(*run.write_us);
    if (run.recovery_us) trend.recovery_us.push_back(*run.recovery_us);
  }
  for (auto& [store, versions] : stores)
    for (VersionTrend& trend : versions)
      for (const TrendMeasure measure : kTrendMeasures)
        std::sort((trend.*measure).begin(), (trend.*measure).end());
  return stores;
}

std::string trends_html(const ResultIndex& index) {
  std::string html;
  for (const auto& [store, versions] : version_trends(index)) {
    const auto shown = std::span(versions).last(std::min(versions.size(), kVersionsShown));
    html += fmt::format(
        "<h2>Trends of {}</h2><p class=\"reason\">{} of {}, oldest first. Times are medians over "
        "the valid runs of the tests that most versions share, with the 10th to 90th "
        "percentile.{}</p>"
        "<table class=\"trends\"><tr><th>version</th><th>first run</th><th>verdicts</th><th>read "
        "latency</th><th>write latency</th><th>recovery</th></tr>\n",
        report::escape(store), shown.size(),
        report::counted(std::ssize(versions), "version", "versions"),
        versions.front().simulated
            ? " These times are simulated, and say nothing about the store's real speed."
            : "");
    for (const VersionTrend& trend : shown) {
      html +=
          fmt::format("<tr><td><code>{}</code></td><td>{}</td>{}", report::escape(trend.version),
                      report::escape(trend.first_run), verdict_bar(trend));
      for (const TrendMeasure measure : kTrendMeasures) html += measure_bar(trend, measure, shown);
      html += "</tr>\n";
    }
    html += "</table>\n";
  }
  return html;
}

std::string coverage_html(const ResultIndex& index) {
  std::map<std::string, std::vector<const IndexEntry*>> stores;
  for (const IndexEntry& night : index.certificates)
    if (!night.covered.empty()) stores[night.store_label()].push_back(&night);
  std::string html;
  for (const auto& [store, nights] : stores) {
    std::map<std::string, int64_t> most;
    for (const IndexEntry* night : nights)
      for (const auto& [space, count] : night->covered)
        most[space] = std::max({most[space], count, int64_t{1}});
    html += fmt::format(R"(<h2>Coverage of {} over the nights</h2><table class="trends">)"
                        "<tr><th>version</th><th>started</th>",
                        report::escape(store));
    for (const auto& [space, count] : most)
      html += "<th>" + report::escape(report::display_label(space)) + "</th>";
    for (const IndexEntry* night :
         std::span(nights).last(std::min(nights.size(), kVersionsShown))) {
      html += fmt::format("</tr>\n<tr><td><code>{}</code></td><td>{}</td>",
                          report::escape(night->version), report::escape(night->started));
      for (const auto& [space, scale] : most) {
        const int64_t count = night->covered.contains(space) ? night->covered.at(space) : 0;
        html += fmt::format(R"({}<rect width="{:.1f}%" height="12"/></svg>{}</td>)", kBarStart,
                            100.0 * count / scale, count);
      }
    }
    html += "</tr></table>\n";
  }
  return html;
}

}  // namespace assay
