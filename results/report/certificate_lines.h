// The sentences that the pages of a certificate share.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "results/assessment/certificate.h"

namespace assay::report {

std::string status_word(Status status);  // "NOT TESTED"
// Its verdict, or "INTERRUPTED" if a signal came before any violation; and that in lower case.
std::string headline_word(const Certificate& certificate);
std::string_view headline_style(const Certificate& certificate);
std::string row_label(const GuaranteeResult& row);
// The reason for a row's status, or for a valid one the faults under which it held.
std::string row_note(const GuaranteeResult& row);
std::string required_faults_text(const GuaranteeResult& row);  // "partition 12, kill skipped"

struct AttemptRow {
  std::string name;  // "set-5 (attempt 1 of 2)"
  const CertificateCell& cell;
};
std::vector<AttemptRow> attempt_rows(std::span<const CertificateCell> cells);
bool is_missed_control(const CertificateCell& cell);
bool attempt_passed(const CertificateCell& cell);
std::string attempt_verdict(const CertificateCell& cell);
std::string attempt_note(const CertificateCell& cell);
std::string attempt_line(const AttemptRow& row);  // ends with a newline

// One line for each group of guarantees with the same counts.
std::vector<std::string> evidence_lines(const Certificate& certificate);
std::vector<std::string> coverage_lines(const Certificate& certificate);
struct SpaceLines {
  std::string summary;                 // "212 of 220 crash points"
  std::vector<std::string> uncovered;  // users' text
};
std::vector<SpaceLines> space_lines(const Certificate& certificate);
// What was tested, what was declared and not tested, and the test cases that the budget left out.
std::vector<std::string> scope_lines(const Certificate& certificate);
std::string self_check_text(const Certificate& certificate);  // empty without negative controls
std::vector<std::string> growth_lines(const Certificate& certificate);
std::string excuse_line(const RunExcuse& excused);
std::string settings_text(const std::map<std::string, std::string>& settings);
// Explains an exit code that differs from the verdict; empty if no failure is known.
std::string known_failures_note(const Certificate& certificate);
// What the nights with one state file have covered, and which of it is new.
std::vector<std::string> night_lines(const Certificate& certificate);
std::string build_text(const Certificate& certificate);  // label, version and hashes
Nanos time_taken(const Certificate& certificate);
Span run_link(const std::string& name, const std::string& run_folder);

}  // namespace assay::report
