#include "harness/print_report.h"

#include "checkers/base/formatting.h"
#include "checkers/cluster/incidents.h"
#include "results/report/markup.h"
#include "results/report/run_failures.h"
#include "results/report/text.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

std::string next_command(const Report& report, const ReportLinks& links) {
  using report::Outcome;
  const Outcome outcome = report.headline.outcome;
  std::string explain = fmt::format("assay explain {}", to_string(report.verdict.word()));
  if (const std::string hosts(report.info.spec.text_or("hosts", "")); outcome == Outcome::kFailed)
    return hosts.empty() ? "assay doctor" : "assay doctor --hosts " + shell_word(hosts);
  if (links.run_folder.empty()) {
    const bool decided = outcome == Outcome::kValid || outcome == Outcome::kInvalid;
    return decided && !links.page_command.empty() ? links.page_command : explain;
  }
  const std::string folder = shell_word(links.run_folder);
  switch (outcome) {
    case Outcome::kValid:
      return fmt::format("assay run {} --seeds 1..10", shell_word(links.run_folder + "/spec.json"));
    case Outcome::kInvalid:
    case Outcome::kBlocked:
      if (const FailureSummary all = run_failures(report.verdict, report.info);
          all.size() > 1 && all.front().status == FailureStatus::kNew)
        return shell_line(
            {"assay", "shrink", links.run_folder, "--fingerprint", all.front().entry.fingerprint});
      return "assay shrink " + folder;
    case Outcome::kInterrupted:
      return "assay rerun " + folder;
    default:
      if (incidents_in(report.verdict).client_failures > 0)
        return "assay try " + shell_word(std::string(report.info.spec.text_or("target", "")));
      return explain;  // the remedy depends on the cause, and the report lists it
  }
}

}  // namespace

void print_report(const Report& report, Console& console) {
  const TextOptions options = console.text_options();
  if (console.brief()) return console.say(text_line(report, options));
  console.say(text_summary(report, options), text_report(report, options));
}

void print_conclusion(const Report& report, const ReportLinks& links, Console& console) {
  if (console.brief()) return;
  const std::string details =
      links.page.empty() ? "" : fmt::format("Report: {}\n", report::printable(links.page));
  console.say(fmt::format("{}Verdict: {}{}\nNext: {}", details,
                          text_verdict(report, {.color = console.color()}),
                          console.verbose() ? "" : ". Add -v for the details.",
                          report::printable(next_command(report, links))));
}

}  // namespace assay
