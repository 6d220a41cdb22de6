// The pages of a certificate: HTML, JUnit, Markdown, and a table for a terminal.
#include <algorithm>
#include <span>

#include "checkers/history/formatting.h"
#include "results/certificate.h"
#include "results/report/html_elements.h"
#include "results/report/html_style.h"
#include "results/report/labels.h"
#include "results/report/markup.h"

namespace assay {
namespace {

using report::element;
using report::escape;
using report::text_html;

std::string upper(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
}

std::string joined(const std::vector<std::string>& items) {
  std::string all;
  for (const std::string& item : items) all += (all.empty() ? "" : ", ") + item;
  return all;
}

std::string threats_text(const CertificateClause& clause) {
  std::vector<std::string> told;
  for (const CertificateThreat& threat : clause.threats)
    told.push_back(threat.fault + " " + (threat.excluded.empty() ? std::to_string(threat.bit) : "skipped"));
  return joined(told);
}

std::string evidence_text(const CertificateClause& clause) {
  return report::counted(clause.cells, "run", "runs") + ", " + report::grouped(clause.operations) +
         " ok operations, " + report::counted(clause.faults_bit, "fault", "faults") + " took effect, " +
         report::grouped(clause.recoveries) + " healed";
}

// One line for each group of clauses with the same counts.
std::vector<std::string> evidence_lines(const Certificate& certificate) {
  std::vector<std::string> lines;
  std::map<std::string, std::vector<std::string>> ids;
  for (const CertificateClause& clause : certificate.clauses) {
    if (clause.cells == 0) continue;
    const std::string counts = evidence_text(clause);
    if (!ids.contains(counts)) lines.push_back(counts);
    ids[counts].push_back(clause.id);
  }
  for (std::string& line : lines) line = fmt::format("{}: {}", joined(ids[line]), line);
  return lines;
}

std::string clause_heading(const CertificateClause& clause) { return report::clause_label(clause.id, clause.title); }

// The classes of a clause's word are those of a verdict's badge.
std::string badge(const std::string& word) {
  return "<span class=\"badge " + (word == "not claimed" ? std::string("vacuous") : escape(word)) +
         "\">" + escape(upper(word)) + "</span>";
}

std::string fault_header(const std::vector<std::string>& faults) {
  std::string row = "<tr><th>clause</th>";
  for (const std::string& fault : faults) row += "<th>" + escape(fault) + "</th>";
  return row + "</tr>\n";
}

std::vector<std::string> faults_of(const Certificate& certificate) {
  std::vector<std::string> faults;
  for (const CertificateClause& clause : certificate.clauses)
    for (const CertificateThreat& threat : clause.threats)
      if (std::find(faults.begin(), faults.end(), threat.fault) == faults.end())
        faults.push_back(threat.fault);
  return faults;
}

std::string matrix_html(const Certificate& certificate) {
  const auto faults = faults_of(certificate);
  std::string rows = fault_header(faults);
  for (const CertificateClause& clause : certificate.clauses) {
    if (clause.threats.empty()) continue;
    rows += "<tr><td>" + escape(clause_heading(clause)) + "</td>";
    for (const std::string& fault : faults) {
      std::string content;
      for (const CertificateThreat& threat : clause.threats)
        if (threat.fault == fault)
          content = threat.excluded.empty() ? report::grouped(threat.bit)
                                            : "skipped: " + threat.excluded;
      rows += report::cell(escape(content));
    }
    rows += "</tr>\n";
  }
  return element("table", "", rows);
}

std::string clauses_html(const Certificate& certificate) {
  std::string rows = "<tr><th>verdict</th><th>clause</th><th>checked by</th></tr>\n";
  for (const CertificateClause& clause : certificate.clauses) {
    std::string what = element("strong", "", escape(clause_heading(clause))) + "<br/>" +
                       element("span", "reason", escape(clause.passage));
    if (!clause.reason.empty())
      what += "<br/>" + text_html((clause.check.empty() ? "" : clause.check + ": ") + clause.reason);
    if (!clause.expected.empty()) what += "<br/>expected for this design: " + escape(clause.expected);
    rows += "<tr>" + report::cell(badge(clause.word)) + report::cell(what) +
            report::cell(element("code", "", escape(joined(clause.checks)))) + "</tr>\n";
  }
  return element("table", "clauses", rows);
}

struct AttemptRow {
  std::string name;  // "set-5 (attempt 1 of 2)"
  const CertificateCell& cell;
};

std::vector<AttemptRow> attempt_rows(std::span<const CertificateCell> cells) {
  std::vector<AttemptRow> rows;
  for (const CertificateCell& cell : cells) {
    const auto attempts = cell.attempts();
    for (size_t i = 0; i < attempts.size(); ++i)
      rows.push_back({attempts.size() == 1 ? cell.id : fmt::format("{} (attempt {} of {})", cell.id, i + 1, attempts.size()),
                      *attempts[i]});
  }
  return rows;
}

bool is_missed_control(const CertificateCell& cell) {
  return !cell.canary_of.empty() && !is_convicted(cell) && cell.word != "failed" && cell.word != "not played";
}

std::string attempt_verdict(const CertificateCell& cell) {
  if (is_convicted(cell)) return "detected, as expected";
  if (is_missed_control(cell)) return "NOT DETECTED (" + cell.word + ")";
  return cell.word == "not played" ? "NOT RUN" : upper(cell.word);
}

std::string attempt_note(const CertificateCell& cell) {
  std::string note = cell.canary_of.empty() ? "" : "Negative control for " + report::clause_label(cell.canary_of) + ". ";
  if (cell.rechecked) note += "Rechecked with a larger budget. ";
  return cell.word == "valid" ? note : note + (cell.witness.empty() ? cell.reason : cell.witness);
}

std::string attempt_line(const AttemptRow& row) {
  return report::printable(fmt::format("{}: {}. {}", row.name, attempt_verdict(row.cell), attempt_note(row.cell))) + "\n";
}

bool attempt_passed(const CertificateCell& cell) {
  return cell.canary_of.empty() ? cell.word == "valid" : is_convicted(cell);
}

std::vector<std::string> coverage_lines(const Certificate& certificate) {
  std::vector<std::string> lines;
  for (const auto& [situation, count] : total_coverage(certificate.cells))
    lines.push_back(situation + ": " + (count == 0 ? "not reached" : report::counted(count, "time", "times")));
  return lines;
}

std::string cells_html(const Certificate& certificate) {
  std::string rows =
      "<tr><th>test case</th><th>verdict</th><th>target</th><th>workload</th><th>faults</th><th>ok</th><th>fail</th>"
      "<th>info</th><th>note</th></tr>\n";
  for (const auto& [title, cell] : attempt_rows(certificate.cells)) {
    const std::string name = cell.run_folder.empty()
                                 ? escape(title)
                                 : "<a href=\"" + escape(cell.run_folder) + "/report.html\">" + escape(title) + "</a>";
    rows += "<tr>" + report::cell(name) + element("td", "verdict", escape(attempt_verdict(cell))) +
            report::cell(escape(cell.target)) + report::cell(escape(cell.workload)) +
            report::cell(escape(cell.faults)) + report::number_cell(report::grouped(cell.ok)) +
            report::number_cell(report::grouped(cell.fail)) + report::number_cell(report::grouped(cell.info)) +
            element("td", "note", text_html(attempt_note(cell))) + "</tr>\n";
  }
  return element("table", "", rows);
}

std::string binaries_text(const Certificate& certificate) {
  std::vector<std::string> told;
  for (const auto& [name, hash] : certificate.binaries) told.push_back(name + " " + hash);
  return joined(told);
}

std::string settings_text(const std::map<std::string, std::string>& settings) {
  std::vector<std::string> told;
  for (const auto& [name, value] : settings) told.push_back(name + "=" + value);
  return joined(told);
}

std::string scope_html(const Certificate& certificate) {
  std::string list;
  const auto item = [&](const char* name, const std::string& text) {
    if (!text.empty())
      list += "<div><dt>" + std::string(name) + "</dt><dd>" + text_html(text) + "</dd></div>";
  };
  item("target", certificate.target);
  item("version", certificate.store_version);
  item("settings", settings_text(certificate.settings));
  item("defaults", settings_text(certificate.default_settings));
  item("programs", binaries_text(certificate));
  item("contract", certificate.contract);
  item("profile", certificate.profile + (certificate.shard.empty() ? "" : ", shard " + certificate.shard));
  item("seed", std::to_string(certificate.seed));
  item("created", certificate.started + " by Assay " + certificate.assay_version);
  item("host", certificate.host);
  return element("dl", "scope", list);
}

std::string section(const char* title, const std::string& content) {
  return content.empty() ? "" : "<h2>" + std::string(title) + "</h2>\n" + content + "\n";
}

std::string lines_html(const std::vector<std::string>& lines) {
  std::string items;
  for (const std::string& line : lines) items += "<li>" + text_html(line) + "</li>";
  return items.empty() ? "" : "<ul>" + items + "</ul>";
}

// CI systems track a case by its name, so these stay as released when a clause's title changes.
std::string junit_clause_name(const CertificateClause& clause) {
  static const std::map<std::string, std::string> released = {
      {"H1", "History must become singular"},
      {"H2", "Every participant eventually builds on the same history"},
      {"H3", "History must never permanently fork"},
      {"H4", "Future decisions use shared history"},
      {"H5", "Agreement is more fundamental than replication"},
      {"V1", "Construct one accepted history"},
      {"V2", "Distinguish every accepted history"},
      {"V3", "Detect stale understanding"},
      {"V4", "Protect newer history"},
      {"V5", "Require reconciliation after rejection"},
      {"V6", "Separate architecture from implementation"},
      {"watch", "A position marker to resume a broken stream"},
  };
  const auto title = released.find(clause.id);
  return clause.id + " " + (title == released.end() ? clause.title : title->second);
}

// Explains an exit code that differs from the verdict.
std::string known_failures_note(const Certificate& certificate) {
  if (!certificate.without_known) return "";
  const Certificate& rest = certificate.for_ci();
  if (rest.word == "valid") return "All failures are known.\n";
  return fmt::format("Apart from the known failures, {}: {}\n", upper(rest.word), rest.sentence);
}

std::string failures_html(const Certificate& certificate) {
  if (certificate.failures.empty()) return "";
  std::string rows = "<tr><th>fingerprint</th><th>status</th><th>runs</th><th>note</th></tr>\n";
  for (const auto& [status, entry, runs] : certificate.failures) {
    std::vector<std::string> notes;
    if (!runs.empty()) notes.push_back("first in " + runs.front().name);
    if (!entry.reason.empty()) notes.push_back(entry.reason);
    if (!entry.expires.empty()) notes.push_back("last day " + entry.expires);
    for (const FailedRun& run : runs)
      if (status == FailureStatus::kKnown && !run.fully_checked)
        notes.push_back(run.name + " still fails because it was not fully checked");
    rows += element("tr", "",
                    report::cell(text_html(entry.fingerprint)) + report::cell(failure_status_name(status)) +
                        report::number_cell(report::grouped(std::ssize(runs))) +
                        element("td", "note", text_html(fmt::to_string(fmt::join(notes, "; ")))));
  }
  const std::string note = known_failures_note(certificate);
  return element("table", "", rows) + (note.empty() ? "" : element("p", "", escape(note)));
}

}  // namespace

std::string certificate_html(const Certificate& certificate) {
  std::string body = "<h1>" + badge(certificate.word) + "<span class=\"sentence\">" +
                     text_html(certificate.sentence) + "</span></h1>\n";
  body += scope_html(certificate);
  body += section("Failures", failures_html(certificate));
  body += section("Requirements", lines_html(requirement_lines(certificate.requirements)));
  body += section("Skipped", lines_html(certificate.exclusions));
  body += section("Clauses", clauses_html(certificate));
  body += section("Evidence", lines_html(evidence_lines(certificate)));
  body += section("Required faults: how often each took effect", matrix_html(certificate));
  body += section("Coverage", lines_html(coverage_lines(certificate)));
  body += section("Confidence bound", element("p", "", text_html(certificate.honest)));
  body += section("Not tested", lines_html(certificate.not_exercised));
  body += section("Test cases", cells_html(certificate));
  body += "<h2>Reproduce</h2>\n<p>To repeat a run, pass its folder to <code>assay rerun</code>. To recheck the stored "
          "histories, pass this folder to <code>assay verify</code>.</p>\n";
  return "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"/>"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>" +
         element("title", "", text_html((certificate.simulated ? "Simulated certificate: " : "Certificate: ") + certificate.target + " " + certificate.word)) +
         element("style", "", report::html_style()) +
         "</head>\n<body>\n" + body + "</body></html>\n";
}

// The whole is a case as well: runs that failed, and canaries that were missed, are no clause's.
std::string certificate_junit(const Certificate& certificate) {
  const Certificate& counted = certificate.for_ci();
  const std::string classname = certificate.target + (certificate.shard.empty() ? "" : ".shard " + certificate.shard);
  int tests = 0;
  std::map<std::string, int> elements;
  std::string cases;
  std::string known = "known failure";
  for (const FailureGroup& group : certificate.failures)
    if (group.status == FailureStatus::kKnown) known += "; " + escape(group.entry.fingerprint + ": " + group.entry.reason);
  // `word` is the verdict apart from known failures. GitLab shows an element's body, not its message.
  const auto add = [&](const std::string& title, const std::string& word, bool changed, const std::string& reason,
                       const std::string& output = "") {
    ++tests;
    cases += fmt::format(R"(  <testcase classname="{}" name="{}">)", escape(classname), escape(title));
    if (word == "not played" || (word == "valid" && changed)) {
      ++elements["skipped"];
      cases += fmt::format(R"(<skipped message="{0}">{0}</skipped>)", changed ? known : "not run");
    } else if (word != "valid") {
      const char* name = word == "invalid" || word == "blocked" || word == "missed" ? "failure" : "error";
      ++elements[name];
      cases += fmt::format("\n    <{0} type=\"{1}\" message=\"{2}\">{2}\n{3}</{0}>\n  ", name, escape(word), escape(reason),
                           escape(output));
    }
    if (!output.empty()) cases += "<system-out>" + escape(output) + "</system-out>";
    cases += "</testcase>\n";
  };
  for (size_t i = 0; i < counted.clauses.size(); ++i) {
    const CertificateClause& clause = counted.clauses[i];
    if (clause.word != "not claimed")
      add(junit_clause_name(clause), clause.word, clause.word != certificate.clauses[i].word, clause.reason);
  }
  for (size_t i = 0; i < counted.cells.size(); ++i) {
    const CertificateCell& cell = certificate.cells[i];
    const std::string& word = counted.cells[i].word;
    std::string output;
    for (const AttemptRow& row : attempt_rows({&cell, 1})) output += attempt_line(row);
    for (const std::string& name : cell.fingerprints) output += "fingerprint: " + name + "\n";
    add(fmt::format("test case {} seed {}", cell.id, cell.seed),
        attempt_passed(cell) ? "valid" : is_missed_control(cell) ? "vacuous" : word, word != cell.word, attempt_note(cell),
        output + cell.rerun);
  }
  for (const RequirementResult& result : certificate.requirements)
    add("require " + result.requirement.text, result.met() ? "valid" : "missed", false, result.line());
  add("certificate", counted.word, counted.word != certificate.word, counted.sentence,
      fmt::format("{}: {}\n{}{}", upper(certificate.word), certificate.sentence, failures_text(certificate.failures),
                  fmt::join(coverage_lines(certificate), "\n")));
  return fmt::format("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"assay certificate\" tests=\"{}\" "
                     "failures=\"{}\" errors=\"{}\" skipped=\"{}\">\n{}</testsuite>\n",
                     tests, elements["failure"], elements["error"], elements["skipped"], cases);
}

std::string certificate_markdown(const Certificate& certificate) {
  const auto safe = [](const std::string& said) { return report::markdown_text(said); };
  std::string text = "## " + upper(certificate.word) + ": " + safe(certificate.target) +
                     (certificate.simulated ? " (simulated)" : "") + "\n\n" +
                     safe(certificate.sentence) + "\n\n";
  text += failures_markdown(certificate.failures);
  if (certificate.without_known) text += safe(known_failures_note(certificate)) + "\n\n";
  for (const std::string& line : requirement_lines(certificate.requirements)) text += "- " + safe(line) + "\n";
  if (!certificate.settings.empty()) text += "- settings: " + safe(settings_text(certificate.settings)) + "\n";
  for (const std::string& line : certificate.exclusions) text += "- skipped: " + safe(line) + "\n";
  text += "\n| clause | verdict | checker | required faults that took effect | note |\n|---|---|---|---|---|\n";
  for (const CertificateClause& clause : certificate.clauses)
    text += fmt::format("| {} | {}{} | {} | {} | {} |\n", safe(clause_heading(clause)), clause.word,
                        clause.expected.empty() ? "" : " (expected " + clause.expected + ")", safe(clause.check),
                        safe(threats_text(clause)), safe(clause.reason));
  const auto list = [&](const char* title, const std::vector<std::string>& lines) {
    if (!lines.empty()) text += fmt::format("\n{}:\n\n", title);
    for (const std::string& line : lines) text += "- " + safe(line) + "\n";
  };
  list("Evidence", evidence_lines(certificate));
  text += "\n| test case | verdict | workload | nodes | faults | note |\n|---|---|---|---|---|---|\n";
  for (const auto& [name, cell] : attempt_rows(certificate.cells))
    text += fmt::format("| {} | {} | {} | {} | {} | {} |\n", safe(name), safe(attempt_verdict(cell)), safe(cell.workload),
                        cell.nodes > 0 ? std::to_string(cell.nodes) : "", safe(cell.faults), safe(attempt_note(cell)));
  list("Coverage", coverage_lines(certificate));
  return text + "\n" + certificate.honest + "\n";
}

std::string certificate_text(const Certificate& certificate) {
  std::string text = certificate.simulated ? "SIMULATED: no real process, network or disk was tested\n" : "";
  for (const std::string& line : certificate.exclusions) text += "skipped: " + line + "\n";
  size_t width = 0;
  for (const CertificateClause& clause : certificate.clauses) width = std::max(width, clause_heading(clause).size());
  for (const CertificateClause& clause : certificate.clauses) {
    text += fmt::format("{:<{}}  {}\n", clause_heading(clause), width, upper(clause.word));
    if (!clause.reason.empty())
      text += "    " + (clause.check.empty() ? "" : clause.check + ": ") + report::printable(clause.reason) + "\n";
  }
  const auto list = [&](const char* title, const std::vector<std::string>& lines) {
    if (!lines.empty()) text += fmt::format("{}:\n  {}\n", title, fmt::join(lines, "\n  "));
  };
  if (!certificate.store_version.empty()) text += "store: " + report::printable(certificate.store_version) + "\n";
  list("evidence", evidence_lines(certificate));
  list("coverage", coverage_lines(certificate));
  std::vector<std::string> detected;  // the others are listed below, with their reasons
  for (const CertificateCell& cell : certificate.cells)
    if (is_convicted(cell))
      detected.push_back(report::printable(fmt::format("{} ({}): {}", cell.id, cell.canary_of, attempt_verdict(cell))));
  list("negative controls", detected);
  for (const AttemptRow& row : attempt_rows(certificate.cells))
    if (row.cell.word != "not played" && (!attempt_passed(row.cell) || !row.cell.earlier_attempts.empty()))
      text += attempt_line(row);
  text += failures_text(certificate.failures) + known_failures_note(certificate);
  for (const std::string& line : requirement_lines(certificate.requirements)) text += line + "\n";
  return text + certificate.honest + "\n" + upper(certificate.word) + ": " + certificate.sentence + "\n";
}

}  // namespace assay
