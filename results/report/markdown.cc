#include "results/report/markdown.h"

#include "results/report/markup.h"
#include "results/report/run_failures.h"
#include "results/report/text.h"

namespace assay {
namespace {

using report::Outcome;

constexpr size_t kMarkdownTextMax = 600;

std::string escaped_for_github(std::string_view text, bool property) {
  std::string out;
  for (char c : text) {
    switch (c) {
      case '%':
        out += "%25";
        break;
      case '\r':
        out += "%0D";
        break;
      case '\n':
        out += "%0A";
        break;
      case ':':
        out += property ? "%3A" : ":";
        break;
      case ',':
        out += property ? "%2C" : ",";
        break;
      default:
        out += c;
    }
  }
  return out;
}

bool is_good(const Report& report) {
  const Outcome outcome = report.headline.outcome;
  if (outcome == Outcome::kFailed || outcome == Outcome::kInterrupted) return false;
  if (is_known_failure(report.verdict, report.info)) return true;
  return report.info.expected.empty() ? outcome == Outcome::kValid : report.info.as_expected;
}

}  // namespace

std::string markdown_report(const Report& report) { return to_markdown(run_document(report)); }

std::string github_error_line(const Report& report) {
  if (is_good(report)) return "";
  const auto& header = report.history.header();
  std::string title = "assay " + report.headline.word;
  if (!header.target.empty()) title += ": " + header.target + " " + header.workload;
  std::string message = report::shortened(report.headline.sentence, kMarkdownTextMax);
  if (!report.info.expected.empty()) message = "expected " + report.info.expected + ". " + message;
  if (!report.info.rerun.empty()) message += " Run it again: " + report.info.rerun;
  return "::error title=" + escaped_for_github(title, true) +
         "::" + escaped_for_github(message, false) + "\n";
}

}  // namespace assay
