// certificate.html. The first screen has the verdict, one row per guarantee and the failures.
#include "results/certificate.h"

#include <algorithm>

#include "checkers/history/formatting.h"
#include "results/report/certificate_lines.h"
#include "results/report/comparison_table.h"
#include "results/report/failure_causes.h"
#include "results/report/html_elements.h"
#include "results/report/html_style.h"
#include "results/report/inventory_lines.h"
#include "results/report/markup.h"
#include "results/report/power_loss_notes.h"

namespace assay::report::certificate_page {
namespace {

constexpr std::string_view kPageStyle = R"css(
a { color: var(--leader); } .absent { --tone: var(--faint); } td .badge.absent { border-style: dashed; border-width: 1px; font-weight: 500; }
.clauses { font-size: 13px; } .clauses td { padding-top: 3px; padding-bottom: 3px; } td .badge { padding: 0 8px; }
.clauses td:nth-child(2) { min-width: 21em; font-weight: 600; } .clauses td:nth-child(3) { width: 100%; }
.clauses tr.absent td:nth-child(2) { font-weight: 400; color: var(--faint); }
.reserved h1 .valid { --tone: var(--doubt); }
.reserved h1 .valid::after { content: "with reservations"; font-size: 13px; }
.tested { margin: 0 0 4px; font-size: 13px; overflow-wrap: anywhere; }
.notice { margin: 0 0 8px; padding: 6px 10px; border-left: 3px solid var(--doubt); background: var(--panel); overflow-wrap: anywhere; }
@media (max-width: 700px) { .clauses td:nth-child(2) { min-width: 0; } }
)css";

std::string badge(Status status) {
  const std::string_view tone = status == Status::kNotClaimed ? "absent"
                                : status == Status::kNotTested ? "unknown" : to_string(status);
  return fmt::format(R"(<span class="badge {}">{}</span>)", tone, status_word(status));
}

std::string run_link(const std::string& name, const std::string& run_folder) {
  if (run_folder.empty()) return escape(name);
  // "./" keeps a folder's name from being read as a URL's scheme.
  return fmt::format(R"(<a href="./{}">{}</a>)", escape(run_report_url(run_folder)), escape(name));
}

std::string section(const char* title, const std::string& content) {
  return content.empty() ? "" : "<h2>" + std::string(title) + "</h2>\n" + content + "\n";
}

std::string folded_table(const std::string& title, const char* style, const std::string& rows) {
  return element("details", "", element("summary", "", title) + element("table", style, rows));
}

std::string lines_html(const std::vector<std::string>& lines) {
  std::string items;
  for (const std::string& line : lines) items += "<li>" + text_html(line) + "</li>";
  return items.empty() ? "" : "<ul>" + items + "</ul>";
}

std::string facts_html(std::initializer_list<std::pair<const char*, std::string>> facts) {
  std::string list;
  for (const auto& [name, text] : facts)
    if (!text.empty()) list += fmt::format("<div><dt>{}</dt><dd>{}</dd></div>", name, text_html(text));
  return element("dl", "scope", list);
}

// What the rows do not show: test cases that keep the verdict from being valid, and warnings.
std::string notices_html(const Certificate& certificate) {
  constexpr size_t kCasesMax = 3;
  std::string notices;
  const auto add = [&](const std::string& html) { notices += element("p", "notice", html) + "\n"; };
  if (const std::string note = known_failures_note(certificate); !note.empty()) add(text_html(note));
  for (const std::string& line : warning_lines(certificate, 5)) add(text_html(capitalised(line), 400));
  size_t cases = 0;
  for (const CertificateCell& cell : certificate.cells) {
    const bool shown_elsewhere = !cell.control_for && (is_violation(cell.status()) || cell.evidence.purpose.beyond_claims);
    if (attempt_passed(cell) || shown_elsewhere || cell.status() == Status::kNotRun || ++cases > kCasesMax) continue;
    add(fmt::format("{}: {}. {}", run_link(cell.id, cell.run_folder), escape(attempt_verdict(cell)), text_html(attempt_note(cell), 300)));
  }
  for (const std::string& line : power_loss_lines(certificate)) add(text_html(capitalised(line), 400));
  for (const RequirementResult& result : certificate.requirements)
    if (!result.met()) add(text_html(result.line()));
  std::vector<std::string> links;
  for (const RunExcuse& one : certificate.assessment.excuses)
    links.push_back(fmt::format("{} ({})", run_link(one.test_case, one.run_folder), to_string(one.excuse.cause)));
  if (!links.empty())
    add(fmt::format("{} set aside: {}", counted(std::ssize(links), "observation was", "observations were"), fmt::join(links, ", ")));
  return notices;
}

std::string guarantees_html(const Certificate& certificate) {
  std::string claimed, others;
  int64_t not_claimed = 0;
  for (const GuaranteeResult& row : certificate.assessment.actual.guarantees) {
    std::string note = text_html(row_note(row), 220);
    if (row.status >= Status::kUnknown) note = run_link(row.test_case, row.run_folder) + ": " + note;
    if (const auto expected = certificate.expected.find(row.guarantee); expected != certificate.expected.end())
      note += fmt::format(" (expected for this design: {})", to_string(expected->second));
    not_claimed += row.status == Status::kNotClaimed;
    std::string& rows = row.status == Status::kNotClaimed ? others : claimed;
    rows += element("tr", row.status == Status::kNotClaimed ? "absent" : "",
                    cell(badge(row.status)) + cell(escape(row_label(row))) +
                        element("td", row.status > Status::kNotClaimed ? "" : "reason", note)) + "\n";
  }
  return element("table", "clauses", claimed) +
         (others.empty() ? "" : folded_table(counted(not_claimed, "guarantee is", "guarantees are") + " not claimed", "clauses", others));
}

std::string failures_html(const Certificate& certificate) {
  constexpr size_t kLinksMax = 4;
  if (certificate.assessment.failures.empty()) return "";
  std::string rows = "<tr><th>fingerprint</th><th>status</th><th>runs</th><th>witnesses</th></tr>\n";
  for (const FailureGroup& group : certificate.assessment.failures) {
    const auto& [status, entry, runs, covered, proposal] = group;
    std::vector<std::string> links, notes;
    for (size_t i = 0; i < std::min(runs.size(), kLinksMax); ++i) links.push_back(run_link(runs[i].name, runs[i].run_folder));
    if (!runs.empty()) notes.push_back(fmt::format("{}: {}", fmt::join(links, ", "), text_html(runs.front().witness)));
    if (!entry.reason.empty()) notes.push_back(text_html(entry.reason));
    if (!entry.expires.empty()) notes.push_back("last day " + escape(entry.expires));
    if (!covered.empty()) notes.push_back(text_html(coarse_entry_warning(group)));
    rows += element("tr", "",
                    cell(text_html(entry.fingerprint)) + cell(failure_status_name(status)) +
                        number_cell(grouped(std::ssize(runs))) +
                        element("td", "note",
                                fmt::to_string(fmt::join(notes, "; ")) +
                                    lines_html(cause_lines(certificate, entry.fingerprint))));
    if (!proposal.empty())
      rows += R"(<tr><td colspan="4" class="note">For --known-failures, if this is one bug: )" + element("code", "", escape("[" + proposal + "]")) + "</td></tr>";
  }
  return element("table", "", rows);
}

std::string definitions_html(const Certificate& certificate) {
  std::string rows = "<tr><th>guarantee</th><th>checked by</th><th>required faults that took effect</th><th>not covered</th></tr>\n";
  for (const GuaranteeResult& row : certificate.assessment.actual.guarantees) {
    if (row.status == Status::kNotClaimed) continue;
    rows += "<tr>" +
            element("td", "note", element("strong", "", escape(row_label(row))) + "<br/>" + escape(info_of(row.guarantee).passage)) +
            cell(element("code", "", escape(fmt::to_string(fmt::join(row.checks, ", "))))) + cell(escape(required_faults_text(row))) +
            cell(escape(fmt::to_string(fmt::join(limits_of(certificate, row.guarantee), "; ")))) + "</tr>\n";
  }
  return element("table", "", rows);
}

std::string cells_html(const Certificate& certificate) {
  std::string cases, controls;
  const std::string head =
      "<tr><th>test case</th><th>verdict</th><th>target</th><th>workload</th><th>faults</th><th>ok</th><th>fail</th>"
      "<th>info</th><th>note</th></tr>\n";
  for (const auto& [title, run] : attempt_rows(certificate.cells)) {
    std::string& rows = run.control_for ? controls : cases;
    rows += "<tr>" + cell(run_link(title, run.run_folder)) + element("td", "verdict", escape(attempt_verdict(run))) +
            cell(escape(run.target)) + cell(escape(run.workload)) + cell(escape(run.faults)) + number_cell(grouped(run.ok)) +
            number_cell(grouped(run.fail)) + number_cell(grouped(run.info)) +
            element("td", "note", text_html(attempt_note(run))) + "</tr>\n";
  }
  return element("table", "", head + cases) +
         (controls.empty() ? "" : folded_table("Negative controls: stores with known flaws, which these checks must detect", "", head + controls));
}

std::string spaces_html(const Certificate& certificate) {
  std::string html;
  for (const SpaceLines& space : space_lines(certificate))
    html += space.uncovered.empty()
                ? element("p", "", text_html(space.summary))
                : element("details", "", element("summary", "", text_html(space.summary) + "; not covered:") +
                                             lines_html(space.uncovered));
  if (!certificate.code_coverage.empty())
    html += fmt::format(R"(<p><a href="./{}">Code coverage by package, and the functions that never ran</a></p>)", kCodeCoveragePage);
  return html;
}

std::string scope_html(const Certificate& certificate) {
  std::string html;
  for (const std::string& line : scope_lines(certificate)) html += element("p", "tested", text_html(line));
  return html;
}

std::string inventory_html(const Inventory& inventory) {
  const auto folded = [](const char* title, const std::vector<std::string>& lines) {
    return lines.empty() ? "" : element("details", "", element("summary", "", title) + lines_html(lines));
  };
  return lines_html(tested_lines(inventory)) + folded("What declaring more would add", undeclared_lines(inventory)) +
         folded("Not declared, and not tested", other_gap_lines(inventory));
}

std::string body_html(const Certificate& certificate) {
  std::string body = "<h1>" + badge(certificate.verdict()) + "<span class=\"sentence\">" +
                     text_html(certificate.assessment.actual.reason) + "</span></h1>\n";
  body += facts_html({{"target", certificate.target},
                      {"build", build_text(certificate)},
                      {"settings", settings_text(certificate.settings)},
                      {"profile", suite_text(certificate)}});
  body += scope_html(certificate) + notices_html(certificate) + guarantees_html(certificate);
  body += section("Failures", failures_html(certificate));
  std::vector<std::string> excuses;
  for (const RunExcuse& one : certificate.assessment.excuses) {
    const std::string controls = controls_sentence(certificate, one.fingerprint);
    excuses.push_back(capitalised(excuse_line(one)) + (controls.empty() ? "" : "; " + controls));
  }
  body += section("Excuses", lines_html(excuses));
  body += section("Requirements", lines_html(requirement_lines(certificate.requirements)));
  body += section("Tested", inventory_html(certificate.assessment.actual.inventory));
  body += section("Test cases", cells_html(certificate));
  body += section("Evidence", definitions_html(certificate) + lines_html(evidence_lines(certificate)));
  body += section("Coverage", spaces_html(certificate) + lines_html(coverage_lines(certificate)));
  body += section("Over the nights", lines_html(night_lines(certificate)));
  body += section("Resources that kept growing", lines_html(growth_lines(certificate)));
  body += section("Confidence bound", element("p", "", text_html(confidence_bound(certificate))));
  std::vector<std::string> programs;
  for (const auto& [name, hash] : certificate.binaries) programs.push_back(name + " " + hash);
  return body + section("Reproduce",
                        facts_html({{"programs", fmt::to_string(fmt::join(programs, ", "))},
                                    {"defaults", settings_text(certificate.default_settings)},
                                    {"contract", certificate.contract},
                                    {"created by", "Assay " + certificate.assay_version},
                                    {"host", certificate.host}}) +
                            "<p>To repeat a run, pass its folder to <code>assay rerun</code>. To recheck the stored "
                            "histories, pass this folder to <code>assay verify</code>.</p>");
}

}  // namespace
}  // namespace assay::report::certificate_page

namespace assay {

std::string certificate_html(const Certificate& certificate) {
  using namespace report;
  const std::string title = fmt::format("{}: {} {}", certificate.simulated ? "Simulated certificate" : "Certificate",
                                        certificate.target, to_string(certificate.verdict()));
  return "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"/>"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>" +
         element("title", "", text_html(title)) +
         element("style", "", std::string(html_style()).append(certificate_page::kPageStyle)) + (certificate.assessment.actual.reservations().empty() ? "</head>\n<body>\n" : "</head>\n<body class=\"reserved\">\n") +
         certificate_page::body_html(certificate) + "</body></html>\n";
}

}  // namespace assay
