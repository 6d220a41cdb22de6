#include "results/report/html.h"

#include "results/report/document.h"
#include "results/report/drawings.h"
#include "results/report/history_browser.h"
#include "results/report/html_elements.h"
#include "results/report/html_sections.h"
#include "results/report/svg.h"
#include "results/report/usage_plots.h"

namespace assay {
namespace {

using report::element;
using report::figure;
using report::Outcome;
using report::text_html;
using report::Timeline;

constexpr size_t kColumns = 240;  // of the plots
constexpr size_t kBrowserBytesMax = 2'000'000;  // about 35,000 operations
constexpr double kPlotWidth = 1232;

std::string plots_html(const Report& report, const Timeline& timeline, bool strip) {
  if (!report.digest.timed || report.history.size() == 0) return "";
  std::string out = "<h2>Over time</h2>\n";
  if (strip) {
    out += figure("Timeline", report::run_strip(report, timeline, kPlotWidth), "plot");
  }
  out += figure(
      "Operations per second <span>by completion time; shaded: a fault was active</span>",
      report::throughput_plot(report, timeline, kPlotWidth), "plot");
  out += figure(
      "Latency of ok operations <span>invocation to completion; darker: more operations; "
      "median, 95th and 99th percentile</span>",
      report::latency_plot(report, timeline, kPlotWidth), "plot");
  out += figure("Outcomes per node <span>share of ok, fail and info among completed operations</span>",
                report::availability_plot(report, timeline, kPlotWidth), "plot");
  if (const std::string clocks = report::clock_plot(report, kPlotWidth); !clocks.empty())
    out += figure("Clock offsets <span>how far each node's clock was ahead</span>",
                  clocks, "plot");
  return out;
}

std::string footer_html(const Report& report) {
  std::string out = "Assay";
  if (!report.info.assay_version.empty()) out += " " + report.info.assay_version;
  return element(
      "footer", "",
      text_html(out) + ". A valid verdict means only that this history shows no violation.");
}

std::string page_title(const Report& report) {
  const auto& header = report.history.header();
  std::string out = report.headline.word;
  for (const std::string& part : {header.target, header.workload, report.info.faults}) {
    if (!part.empty()) out += " " + part;
  }
  return out;
}

// Sections each have their own bound, but not all of them reach it at once in practice: one that
// would lead beyond the cap is left out, and the page says so.
class Page {
 public:
  void add(const std::string& section) {
    constexpr size_t kReserved = 1'000;  // for the notes and the end
    if (out_.size() + section.size() > kHtmlBytesMax - kReserved) {
      left_out_ = true;
      return;
    }
    out_ += section;
  }
  size_t room() const { return kHtmlBytesMax - std::min(kHtmlBytesMax, out_.size() + 2'000); }
  std::string finish(std::string_view end) {
    if (left_out_) {
      out_ +=
          element("p", "", "Sections that would make this page larger than 3 MB were omitted.");
    }
    return out_.append(end);
  }

 private:
  std::string out_;
  bool left_out_ = false;
};

}  // namespace

std::string html_report(const Report& run) {
  const report::LedReport led(run);
  const Report& report = led.report();
  const Timeline timeline = report::timeline_of(report.history, report.digest, kColumns);
  const bool invalid = report.headline.outcome == Outcome::kInvalid;
  Page page;
  page.add(report::page_start(page_title(report)) + report::svg_definitions());
  page.add(report::headline_html(led));
  const std::string usage = report::usage_plots_html(report.history, kPlotWidth);
  const std::string first = report::first_screen_html(led, timeline);
  // Only these plots cover all segments of a soak, so they come first unless something went wrong.
  const bool is_soak = report.verdict.find("soak") != nullptr;
  const std::string last_segment = is_soak ? "<h2>The last segment</h2>\n" + first : first;
  page.add(is_soak && report.headline.outcome == Outcome::kValid ? usage + last_segment : last_segment + usage);
  if (const std::string diagram = report::space_time_diagram(report); !diagram.empty())
    page.add("<h2>Space-time diagram</h2>\n" + figure("Messages, terms and crashes", diagram, "plot"));
  const std::string rest[] = {to_html(report::guarantees_of_run(report)), report::tree_html(report),
                              plots_html(report, timeline, invalid), to_html(report::run_tables(report, timeline))};
  size_t room = page.room();
  for (const std::string& section : rest) room -= std::min(room, section.size());
  // The clients never spoke to a restored cluster.
  if (!led.leads_with(Harm::kRestore)) page.add(report::history_browser_html(report, std::min(room, kBrowserBytesMax)));
  for (const std::string& section : rest) page.add(section);
  page.add(footer_html(report));
  return page.finish(report::kPageEnd);
}

}  // namespace assay
