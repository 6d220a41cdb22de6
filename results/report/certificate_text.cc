// A certificate as text: summary.md, and two lengths for a terminal.
#include <algorithm>

#include "checkers/history/formatting.h"
#include "results/certificate.h"
#include "results/report/certificate_lines.h"
#include "results/report/failure_causes.h"
#include "results/report/inventory_lines.h"
#include "results/report/markup.h"
#include "results/report/power_loss_notes.h"

namespace assay {
namespace {

constexpr size_t kSummaryColumns = 120;

// Without `details`, each guarantee gets one short line, and those not claimed or not reached share
// one.
std::string guarantee_table(const Certificate& certificate, bool details) {
  const std::vector<GuaranteeResult>& rows = certificate.assessment.actual.guarantees;
  size_t width = 0;
  for (const GuaranteeResult& row : rows) width = std::max(width, report::row_label(row).size());
  std::string text =
      certificate.simulated ? "SIMULATED: no real process, network or disk was tested\n" : "";
  for (const std::string& line : report::scope_lines(certificate))
    text +=
        report::shortened(report::printable(line), details ? SIZE_MAX : 3 * kSummaryColumns) + "\n";
  const bool is_unfinished =
      std::ranges::count(certificate.cells, Status::kNotRun, &CertificateCell::status) > 0;
  std::vector<std::string_view> not_claimed, not_reached;
  for (const GuaranteeResult& row : rows) {
    if (!details && is_unfinished && row.status == Status::kVacuous) {
      not_reached.push_back(info_of(row.guarantee).id);
      continue;
    }
    if (!details && row.status == Status::kNotClaimed) {
      not_claimed.push_back(info_of(row.guarantee).id);
      continue;
    }
    const std::string line = report::printable(fmt::format(
        "{:<11} {:<{}}  {}{}", report::status_word(row.status), report::row_label(row), width,
        row.status >= Status::kUnknown ? row.test_case + ": " : "", report::row_note(row)));
    text += (details ? line : report::shortened(line, kSummaryColumns)) + "\n";
  }
  if (!not_reached.empty())
    text += fmt::format("VACUOUS     {}: the suite is unfinished\n", fmt::join(not_reached, ", "));
  if (!not_claimed.empty()) text += fmt::format("NOT CLAIMED {}\n", fmt::join(not_claimed, ", "));
  return text;
}

std::string closing_lines(const Certificate& certificate, const std::string& folder) {
  std::string text;
  for (const std::string& line : report::warning_lines(certificate, 5))
    text += report::printable(line) + "\n";
  for (const std::string& line : report::power_loss_lines(certificate))
    text += report::printable(line) + "\n";
  for (const std::string& line : requirement_lines(certificate.requirements)) text += line + "\n";
  text += report::printable(fmt::format("report: {}/certificate.html", folder)) + "\n";
  text += report::printable(fmt::format("{}: {}", report::status_word(certificate.verdict()),
                                        certificate.assessment.actual.reason));
  return text + "\n";
}

}  // namespace

const CertificateCell* first_problem(const Certificate& certificate) {
  std::set<std::string> with_new_failure;  // run folders
  for (const FailureGroup& group : certificate.assessment.failures)
    for (const FailedRun& run : group.runs)
      if (group.status <= FailureStatus::kExpired) with_new_failure.insert(run.run_folder);
  const CertificateCell* worst = nullptr;
  for (const CertificateCell& cell : certificate.cells) {
    for (const CertificateCell* attempt : cell.attempts()) {
      const bool is_incomplete = attempt == &cell && !report::attempt_passed(cell) &&
                                 (cell.control_for || (!is_violation(cell.status()) &&
                                                       !cell.evidence.purpose.beyond_claims));
      if (attempt->run_folder.empty() ||
          !(is_incomplete || with_new_failure.contains(attempt->run_folder)))
        continue;
      if (worst == nullptr ||
          (!attempt->control_for && (worst->control_for || attempt->status() > worst->status())))
        worst = attempt;
    }
  }
  return worst;
}

std::string certificate_summary(const Certificate& certificate, const std::string& folder) {
  constexpr size_t kFailuresMax = 3;
  std::string text = guarantee_table(certificate, false);
  const auto add = [&](const std::string& line, size_t columns) {
    text += report::shortened(report::printable(line), columns) + "\n";
  };
  for (const report::SpaceLines& space : report::space_lines(certificate))
    add("covered " + space.summary, kSummaryColumns);
  for (const std::string& line : report::night_lines(certificate)) add(line, kSummaryColumns);
  if (const auto growth = report::growth_lines(certificate); !growth.empty())
    add(fmt::format("kept growing in {}{}", growth.front(),
                    growth.size() > 1 ? fmt::format(" (and {} more)", growth.size() - 1) : ""),
        2 * kSummaryColumns);
  const FailureSummary& failures = certificate.assessment.failures;
  for (size_t i = 0; i < std::min(failures.size(), kFailuresMax); ++i) {
    const auto& [status, entry, runs, covered, proposal] = failures[i];
    add(fmt::format("{}: {}{}", failure_status_name(status), entry.fingerprint,
                    runs.empty() ? ""
                                 : fmt::format(" ({}, first: {})",
                                               report::counted(std::ssize(runs), "run", "runs"),
                                               runs.front().name)),
        2 * kSummaryColumns);
    // The table has cut off the witness's end, which tells the episode.
    if (i == 0 && status <= FailureStatus::kExpired && !runs.empty())
      add("  witness: " + runs.front().witness, 8 * kSummaryColumns);
    const std::vector<std::string> causes = report::cause_lines(certificate, entry.fingerprint);
    for (size_t n = 0;
         n < std::min<size_t>(causes.size(), i == 0 ? 3 : 1) && status <= FailureStatus::kExpired;
         ++n)
      add("  " + causes[n], 4 * kSummaryColumns);
  }
  if (failures.size() > kFailuresMax)
    text += fmt::format("and {} more fingerprints in the report\n", failures.size() - kFailuresMax);
  for (const FailureGroup& group : failures)
    if (!group.covered.empty()) add(coarse_entry_warning(group), 2 * kSummaryColumns);
  std::set<ExcuseCause> shown{ExcuseCause::kRetry};  // the progress lines have told of those
  for (const RunExcuse& one : certificate.assessment.excuses) {
    if (!shown.insert(one.excuse.cause).second) continue;
    add(report::excuse_line(one), 2 * kSummaryColumns);
    if (const std::string controls = report::controls_sentence(certificate, one.fingerprint);
        !controls.empty())
      add("  " + controls, 2 * kSummaryColumns);
  }
  return text + closing_lines(certificate, folder);
}

std::string certificate_text(const Certificate& certificate, const std::string& folder) {
  std::string text = guarantee_table(certificate, true);
  const auto list = [&](const char* title, const std::vector<std::string>& lines) {
    if (!lines.empty()) text += fmt::format("{}:\n", title);
    for (const std::string& line : lines) text += "  " + report::printable(line) + "\n";
  };
  const Inventory& inventory = certificate.assessment.actual.inventory;
  list("tested", report::tested_lines(inventory));
  list("not declared, and not tested", report::other_gap_lines(inventory));
  if (!certificate.store_version.empty())
    text += "store: " + report::printable(certificate.store_version) + "\n";
  list("evidence", report::evidence_lines(certificate));
  list("coverage", report::coverage_lines(certificate));
  for (const report::SpaceLines& space : report::space_lines(certificate)) {
    text += "covered " + report::printable(space.summary) + "\n";
    for (const std::string& item : space.uncovered)
      text += "  not covered: " + report::printable(item) + "\n";
  }
  list("over the nights", report::night_lines(certificate));
  list("kept growing", report::growth_lines(certificate));
  for (const report::AttemptRow& row : report::attempt_rows(certificate.cells)) {
    const CertificateCell& cell = row.cell;
    if (cell.status() != Status::kNotRun &&
        (cell.control_for || !report::attempt_passed(cell) || !cell.earlier_attempts.empty()))
      text += report::attempt_line(row);
  }
  for (const RunExcuse& one : certificate.assessment.excuses)
    text += report::printable(report::excuse_line(one)) + "\n";
  list("causes", report::cause_lines(certificate));
  return text + failures_text(certificate.assessment.failures) + confidence_bound(certificate) +
         "\n" + closing_lines(certificate, folder);
}

std::string certificate_markdown(const Certificate& certificate) {
  const auto safe = [](std::string_view said) { return report::markdown_text(said); };
  const Assessment& assessment = certificate.assessment;
  std::string text = fmt::format(
      "## {}: {}{}\n\n{}\n\n", report::status_word(certificate.verdict()), safe(certificate.target),
      certificate.simulated ? " (simulated)" : "", safe(assessment.actual.reason));
  text += fmt::format("- build: {}\n- profile: {}\n", safe(report::build_text(certificate)),
                      safe(report::suite_text(certificate)));
  for (const std::string& line : report::scope_lines(certificate)) text += "- " + safe(line) + "\n";
  for (const std::string& line : report::warning_lines(certificate, SIZE_MAX))
    text += "- " + safe(line) + "\n";
  text +=
      "\n| guarantee | verdict | required faults that took effect | note |\n|---|---|---|---|\n";
  for (const GuaranteeResult& row : assessment.actual.guarantees) {
    const auto expected = certificate.expected.find(row.guarantee);
    text += fmt::format(
        "| {} | {}{} | {} | {} |\n", safe(report::row_label(row)), to_string(row.status),
        expected == certificate.expected.end()
            ? ""
            : fmt::format(" (expected {})", to_string(expected->second)),
        safe(report::required_faults_text(row)),
        safe(row.status >= Status::kUnknown ? row.test_case + ": " + row.reason : row.reason));
  }
  text += "\n" + failures_markdown(assessment.failures);
  if (const std::string note = report::known_failures_note(certificate); !note.empty())
    text += safe(note) + "\n\n";
  for (const RunExcuse& one : assessment.excuses)
    text += "- " + safe(report::excuse_line(one)) + "\n";
  for (const std::string& line : requirement_lines(certificate.requirements))
    text += "- " + safe(line) + "\n";
  for (const std::string& line : report::power_loss_lines(certificate))
    text += "- " + safe(line) + "\n";
  if (!certificate.settings.empty())
    text += "- settings: " + safe(report::settings_text(certificate.settings)) + "\n";
  const auto list = [&](const char* title, const std::vector<std::string>& lines) {
    if (!lines.empty()) text += fmt::format("\n{}:\n\n", title);
    for (const std::string& line : lines) text += "- " + safe(line) + "\n";
  };
  list("Causes", report::cause_lines(certificate));
  list("Tested", report::tested_lines(assessment.actual.inventory));
  list("Over the nights", report::night_lines(certificate));
  list("Evidence", report::evidence_lines(certificate));
  text +=
      "\n| test case | verdict | workload | nodes | faults | note |\n|---|---|---|---|---|---|\n";
  for (const auto& [name, cell] : report::attempt_rows(certificate.cells))
    text += fmt::format("| {} | {} | {} | {} | {} | {} |\n", safe(name),
                        safe(report::attempt_verdict(cell)), safe(cell.workload),
                        cell.nodes > 0 ? std::to_string(cell.nodes) : "", safe(cell.faults),
                        safe(report::attempt_note(cell)));
  list("Coverage", report::coverage_lines(certificate));
  for (const report::SpaceLines& space : report::space_lines(certificate)) {
    text += fmt::format("\nCovered {}.{}\n", safe(space.summary),
                        space.uncovered.empty() ? "" : " Not covered:\n");
    for (const std::string& item : space.uncovered) text += "- " + safe(item) + "\n";
  }
  list("Not declared, and not tested", report::other_gap_lines(assessment.actual.inventory));
  list("Resources that kept growing", report::growth_lines(certificate));
  return text + "\n" + confidence_bound(certificate) + "\n";
}

}  // namespace assay
