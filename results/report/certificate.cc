// A certificate as a document: its first screen, and then all that it rests on.
#include "results/assessment/certificate.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "results/report/certificate_lines.h"
#include "results/report/certificate_screen.h"
#include "results/report/inventory_lines.h"
#include "results/report/markup.h"
#include "results/report/svg.h"

namespace assay::report::certificate_page {
namespace {

constexpr std::string_view kPageStyle = R"css(
h1 { align-items: center; font-size: 20px; color: var(--soft); } h1 .badge { padding: 6px 18px; font-size: 22px; color: var(--paper); background: var(--tone); }
.reserved h1 .valid { --tone: var(--doubt); } .reserved h1 .valid::after { content: "with gaps"; font-size: 13px; }
.lead { margin: 14px 0 0; font-size: 22px; line-height: 1.3; font-weight: 650; overflow-wrap: anywhere; }
.absent { --tone: var(--faint); } td .badge { padding: 0 8px; border-width: 1px; font-size: 11px; } td .badge.absent { border-style: dashed; }
.notice { margin: 0 0 12px; padding: 8px 12px; border-left: 3px solid var(--doubt); background: var(--panel); overflow-wrap: anywhere; }
.failure { display: grid; grid-template-columns: minmax(0, 5fr) minmax(0, 7fr); gap: 6px 24px; align-items: start; margin: 0 0 16px; padding: 14px 18px;
  border: 1px solid var(--line); border-left: 4px solid var(--bad); border-radius: 8px; overflow-wrap: anywhere; }
.failure h2 { grid-column: 1 / -1; margin: 0 0 4px; font-size: 18px; } .failure h2 code { font-size: inherit; }
.failure section:last-child { grid-column: 1 / -1; } .failure figure { max-height: 340px; overflow: auto; }
.events { padding: 8px 10px; border-radius: 6px; background: var(--panel); font: 12px/1.5 ui-monospace, "DejaVu Sans Mono", monospace; } .events dd { white-space: pre-wrap; }
.fault-grid { margin: 6px 0 4px; font-size: 13px; } .fault-grid th { padding: 3px 2px; text-align: center; font-size: 12px; }
.fault-grid td { padding: 1px 2px; border: 0; vertical-align: middle; white-space: nowrap; }
.fault-grid td:first-child { width: 100%; padding-right: 12px; font-weight: 600; } .fault-grid td:nth-child(2) { padding-right: 10px; }
.met { display: block; min-width: 72px; padding: 1px 4px; border-radius: 4px; text-align: center; font-variant-numeric: tabular-nums; }
.never { color: var(--faint); background: var(--panel); } .broken { color: var(--paper); background: var(--bad); font-weight: 650; }
.seldom { background: color-mix(in srgb, var(--ok) 15%, var(--paper)); } .often { background: color-mix(in srgb, var(--ok) 38%, var(--paper)); }
.notes td:last-child { min-width: 22em; overflow-wrap: anywhere; }
@media (max-width: 960px) { .failure { grid-template-columns: minmax(0, 1fr); padding: 12px; } h1 { font-size: 16px; } .lead { font-size: 18px; } }
@media (max-width: 640px) { h1 { align-items: flex-start; } .failure figure svg { min-width: 640px; } .met { min-width: 56px; }
  .fault-grid td:first-child { min-width: 11em; white-space: normal; } .fault-grid th { white-space: normal; } }
)css";

Document guarantees(const Certificate& certificate, const std::vector<CertificateRow>& rows) {
  Rows results{{"verdict", "guarantee", "evidence"}};
  for (const CertificateRow& row : rows)
    results.push_back({status_badge(row.status), row.label, row.note});
  Rows definitions{
      {"guarantee", "checked by", "required faults that took effect", "not covered", "definition"}};
  for (const GuaranteeResult& row : certificate.assessment.actual.guarantees)
    if (row.status != Status::kNotClaimed)
      definitions.push_back({row_label(row), fmt::to_string(fmt::join(row.checks, ", ")),
                             required_faults_text(row),
                             fmt::to_string(fmt::join(limits_of(certificate, row.guarantee), "; ")),
                             std::string(info_of(row.guarantee).passage)});
  Document part;
  part.table("", results, "notes");
  part.in(kFiles).table("Definitions", definitions, "notes");
  part.in(kEverywhere).list("Evidence", evidence_lines(certificate));
  return part;
}

std::string faults_text(const CertificateCell& run) {
  const Triggers& avoided = run.evidence.purpose.avoided;
  return run.faults + (avoided.empty() ? "" : ", without " + triggers_text(avoided));
}

Document test_cases(const Certificate& certificate) {
  Rows cases{{"test case", "verdict", "target", "workload", "nodes", "faults", "ok", "fail", "info",
              "note"}};
  Rows controls = cases;
  std::vector<std::string> unusual, excuses;
  for (const AttemptRow& row : attempt_rows(certificate.cells)) {
    const CertificateCell& run = row.cell;
    (run.control_for ? controls : cases)
        .push_back({run_link(row.name, run.run_folder),
                    Span{.text = attempt_verdict(run), .style = "word"}, run.target, run.workload,
                    run.nodes > 0 ? grouped(run.nodes) : "", faults_text(run), grouped(run.ok),
                    grouped(run.fail), grouped(run.info), attempt_note(run)});
    if (run.status() != Status::kNotRun &&
        (run.control_for || !attempt_passed(run) || !run.earlier_attempts.empty()))
      unusual.push_back(attempt_line(row));
  }
  for (const RunExcuse& one : certificate.assessment.excuses)
    if (one.excuse.cause == ExcuseCause::kRetry) excuses.push_back(excuse_line(one));
  Document part;
  part.in(kLong).list("", unusual);
  part.in(kFiles).table("", cases, "notes");
  part.table("Negative controls: stores with known flaws, which these checks must detect", controls,
             "notes");
  part.in(kEverywhere).list("Retries", excuses);
  return part;
}

Document scope(const Certificate& certificate) {
  const Inventory& inventory = certificate.assessment.actual.inventory;
  Document part;
  part.list("", scope_lines(certificate));
  part.list("By kind", tested_lines(inventory));
  part.list("Not declared, and not tested", other_gap_lines(inventory));
  part.in(kFiles).list("What declaring more would add", undeclared_lines(inventory));
  return part;
}

Document coverage(const Certificate& certificate) {
  Document part;
  for (const SpaceLines& space : space_lines(certificate)) {
    part.paragraph("Covered " + space.summary);
    Document left;
    left.list("", space.uncovered);
    part.group("Not covered", left, kFolded);
  }
  if (!certificate.code_coverage.empty())
    part.in(kFiles).paragraph(
        Span{.text = "Code coverage by package, and the functions that never ran",
             .link = fmt::format("./{}", kCodeCoveragePage)});
  part.in(kEverywhere).list("Scenarios", coverage_lines(certificate));
  return part;
}

Document origin(const Certificate& certificate) {
  std::vector<std::string> programs;
  for (const auto& [name, hash] : certificate.binaries) programs.push_back(name + " " + hash);
  Document part;
  part.facts({{"programs", fmt::to_string(fmt::join(programs, ", "))},
              {"defaults", settings_text(certificate.default_settings)},
              {"contract", certificate.contract},
              {"created by", "Assay " + certificate.assay_version},
              {"host", certificate.host}});
  part.paragraph(
      "To repeat a run, pass its folder to `assay rerun`. To recheck the stored histories, pass "
      "this folder to `assay verify`.");
  return part;
}

Document document_of(const Certificate& certificate) {
  const std::vector<CertificateRow> rows = certificate_rows(certificate);
  Document page = certificate_screen(certificate, rows), fingerprints;
  fingerprints.code("", failures_text(certificate.assessment.failures));
  page.in(kDetails).facts({{"In full", certificate.assessment.actual.reason}});
  page.group("Guarantees", guarantees(certificate, rows), kFolded);
  page.group("Fingerprints and known failures", fingerprints, kFolded);
  page.group("What was tested", scope(certificate), kFolded);
  page.group("Test cases", test_cases(certificate), kFolded);
  page.group("Coverage", coverage(certificate), kFolded);
  page.in(kFiles).group("Programs and machine", origin(certificate), kFolded);
  return page;
}

}  // namespace
}  // namespace assay::report::certificate_page

namespace assay {

std::string certificate_html(const Certificate& certificate) {
  using namespace report;
  const std::string title =
      fmt::format("{}: {} {}", certificate.simulated ? "Simulated certificate" : "Certificate",
                  certificate.target, headline_style(certificate));
  return fmt::format(
      "{}{}<main{}>\n{}</main>\n{}", page_start(title, certificate_page::kPageStyle),
      certificate.stories.empty() ? "" : svg_definitions(),
      certificate.assessment.actual.gaps().empty() ? "" : R"( class="reserved")",
      to_html(certificate_page::document_of(certificate)), kPageEnd);
}

std::string certificate_markdown(const Certificate& certificate) {
  return to_markdown(report::certificate_page::document_of(certificate));
}

std::string certificate_summary(const Certificate& certificate, const TextOptions& options) {
  return to_terminal(report::certificate_screen(certificate, report::certificate_rows(certificate)),
                     report::kShort, options);
}

std::string certificate_text(const Certificate& certificate, const TextOptions& options) {
  return to_terminal(report::certificate_page::document_of(certificate), report::kLong, options);
}

}  // namespace assay
