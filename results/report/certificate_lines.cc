#include "results/report/certificate_lines.h"

#include <algorithm>
#include <cctype>

#include "checkers/base/formatting.h"
#include "checkers/history/spaces.h"
#include "checkers/witness/words.h"
#include "results/report/comparison_table.h"
#include "results/report/inventory_lines.h"
#include "results/report/labels.h"
#include "results/report/markup.h"

namespace assay::report {

std::string status_word(Status status) {
  std::string word(status == Status::kNotRun ? "not run" : to_string(status));
  for (char& c : word) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return word;
}

static bool was_interrupted(const Certificate& certificate) {
  return certificate.budget.stop.value_or(SuiteStop{}).cause == StopCause::kSignal &&
         !is_violation(certificate.verdict());
}

std::string headline_word(const Certificate& certificate) {
  return was_interrupted(certificate) ? "INTERRUPTED" : status_word(certificate.verdict());
}

std::string_view headline_style(const Certificate& certificate) {
  return was_interrupted(certificate) ? "interrupted" : to_string(certificate.verdict());
}

std::string row_label(const GuaranteeResult& row) {
  return guarantee_label(row.guarantee, row.level);
}

std::string row_note(const GuaranteeResult& row) {
  std::vector<std::string> faults;
  for (const RequiredFaultResult& required : row.faults)
    if (required.took_effect > 0)
      faults.push_back(
          fmt::format("{} with {}", required.runs, required_fault_name(required.fault)));
  std::string held = fmt::format("held in {}{}", counted(row.runs, "run", "runs"),
                                 faults.empty() ? "" : ": " + listed(faults));
  if (row.status == Status::kValid) return held;
  return row.status == Status::kNotTested && row.runs > 0 ? row.reason + "; " + held : row.reason;
}

std::string required_faults_text(const GuaranteeResult& row) {
  std::vector<std::string> parts;
  parts.reserve(row.faults.size());
  for (const auto& [fault, took_effect, untestable, runs, is_met] : row.faults)
    parts.push_back(fmt::format("{} {}", required_fault_name(fault),
                                untestable && took_effect == 0 ? "skipped" : grouped(took_effect)));
  return fmt::to_string(fmt::join(parts, ", "));
}

std::vector<AttemptRow> attempt_rows(std::span<const CertificateCell> cells) {
  std::vector<AttemptRow> rows;
  for (const CertificateCell& cell : cells) {
    const auto attempts = cell.attempts();
    for (size_t i = 0; i < attempts.size(); ++i)
      rows.push_back({attempts.size() == 1
                          ? cell.id
                          : fmt::format("{} (attempt {} of {})", cell.id, i + 1, attempts.size()),
                      *attempts[i]});
  }
  return rows;
}

bool attempt_passed(const CertificateCell& cell) {
  if (const RunEvidence run = cell.full_evidence(); !run.counts())
    return without_excused(run, {}).findings.empty();
  return cell.control_for ? cell.full_evidence().is_detected() : cell.status() == Status::kValid;
}

bool is_missed_control(const CertificateCell& cell) {
  return cell.control_for && !attempt_passed(cell) && cell.status() != Status::kFailed &&
         cell.status() != Status::kNotRun;
}

std::string attempt_verdict(const CertificateCell& cell) {
  if (is_missed_control(cell)) return fmt::format("NOT DETECTED ({})", to_string(cell.status()));
  if (cell.control_for && attempt_passed(cell)) return "detected, as expected";
  if (cell.evidence.purpose.tracer_crashes && attempt_passed(cell))
    return fmt::format("set aside ({})", to_string(cell.status()));
  if (cell.evidence.purpose.repeats_failure &&
      (cell.status() == Status::kValid || cell.status() == Status::kVacuous))
    return "not seen again";
  if (cell.evidence.purpose.is_search() && cell.status() != Status::kValid &&
      !is_violation(cell.status()) && attempt_passed(cell))
    return fmt::format("dropped ({})", to_string(cell.status()));
  if (is_violation(cell.status()) && without_excused(cell.full_evidence(), {}).findings.empty())
    return fmt::format("WARNING ({})", to_string(cell.status()));
  return status_word(cell.status());
}

std::string attempt_note(const CertificateCell& cell) {
  std::string note;
  if (cell.control_for)
    note = fmt::format("Negative control for {}. ", guarantee_label(*cell.control_for));
  if (const auto& packed = cell.evidence.purpose.packed; !packed.empty())
    note = fmt::format("For {}. ", fmt::join(packed, ", "));
  if (const auto& goals = cell.evidence.purpose.goals; !goals.empty())
    note = fmt::format("For {}. ", fmt::join(goals, ", "));
  if (cell.rechecked) note += "Rechecked with a larger budget. ";
  if (cell.status() != Status::kValid) note += cell.witness.empty() ? cell.reason : cell.witness;
  return note;
}

std::string attempt_line(const AttemptRow& row) {
  return printable(fmt::format("{}: {}. {}", row.name, attempt_verdict(row.cell),
                               attempt_note(row.cell))) +
         "\n";
}

std::vector<std::string> evidence_lines(const Certificate& certificate) {
  std::vector<std::string> lines;
  std::map<std::string, std::vector<std::string_view>> ids;
  for (const GuaranteeResult& row : certificate.assessment.actual.guarantees) {
    if (row.runs == 0) continue;
    const std::string counts =
        fmt::format("{}, {} ok operations, {} took effect, {} healed",
                    counted(row.runs, "run", "runs"), grouped(row.operations),
                    counted(row.faults_took_effect, "fault", "faults"), grouped(row.faults_healed));
    if (!ids.contains(counts)) lines.push_back(counts);
    ids[counts].push_back(info_of(row.guarantee).id);
  }
  for (std::string& line : lines) line = fmt::format("{}: {}", fmt::join(ids[line], ", "), line);
  return lines;
}

std::vector<std::string> coverage_lines(const Certificate& certificate) {
  std::vector<std::string> lines;
  for (const auto& [situation, count] : total_coverage(certificate.cells))
    lines.push_back(situation + ": " +
                    (count == 0 ? "not reached" : counted(count, "time", "times")));
  return lines;
}

std::vector<SpaceLines> space_lines(const Certificate& certificate) {
  std::vector<SpaceLines> spaces;
  for (const auto& [name, items] : total_spaces(certificate.cells)) {
    SpaceLines& space = spaces.emplace_back();
    for (const auto& [item, count] : items)
      if (count == 0) space.uncovered.push_back(item);
    space.summary = name == kStallSpace
                        ? fmt::format("{} {}", items.size(), name)
                        : fmt::format("{} of {} {}", items.size() - space.uncovered.size(),
                                      items.size(), display_label(name));
  }
  if (!certificate.code_coverage.empty())
    spaces.emplace_back().summary = fmt::format(
        "{} of the store ({})", coverage_summary(certificate.code_coverage), kCodeCoveragePage);
  return spaces;
}

std::vector<std::string> night_lines(const Certificate& certificate) {
  std::vector<std::string> lines;
  lines.reserve(certificate.nights.size());
  for (const auto& [space, so_far] : certificate.nights)
    lines.push_back(fmt::format("{}: {} in all nights, {} new{}{}", display_label(space),
                                so_far.covered, so_far.first_covered.size(),
                                so_far.first_covered.empty() ? "" : ": ",
                                fmt::join(so_far.first_covered, "; ")));
  return lines;
}

std::string build_text(const Certificate& certificate) {
  std::vector<std::string> parts = {certificate.label, certificate.store_version};
  std::erase(parts, "");
  for (const auto& [name, hash] : certificate.binaries)
    parts.push_back(fmt::format("{} {:.8}", name, hash.substr(hash.find(':') + 1)));
  return fmt::to_string(fmt::join(parts, ", "));
}

Nanos time_taken(const Certificate& certificate) {
  int64_t took_ms = 0;
  for (const CertificateCell& cell : certificate.cells)
    took_ms = std::max(took_ms, cell.elapsed_ms);
  return milliseconds(took_ms < 10'000 ? took_ms : (took_ms + 500) / 1000 * 1000);
}

Span run_link(const std::string& name, const std::string& run_folder) {
  // "./" keeps a folder's name from being read as a URL's scheme.
  return {.text = name, .link = run_folder.empty() ? "" : "./" + run_report_url(run_folder)};
}

std::string self_check_text(const Certificate& certificate) {
  int64_t all = 0, detected = 0;
  for (const auto& [name, cell] : attempt_rows(certificate.cells)) {
    all += std::ssize(cell.planted);
    for (const auto& [kind, was_detected] : cell.planted) detected += was_detected;
  }
  for (const CertificateCell& cell : certificate.cells) {
    if (!cell.control_for || !(attempt_passed(cell) || is_missed_control(cell))) continue;
    ++all;
    detected += attempt_passed(cell);
  }
  if (all == 0) return "";
  return fmt::format(
      "{} {} detected",
      detected == all ? (all == 1 ? "the" : "all") : fmt::format("only {} of", detected),
      counted(all, "deliberate error was", "deliberate errors were"));
}

static std::vector<std::string> failed_action_lines(const Certificate& certificate) {
  std::map<std::string, std::pair<int64_t, std::string>> failed;
  for (const auto& [name, cell] : attempt_rows(certificate.cells))
    for (const auto& [action, calls] : cell.evidence.incidents.failed_actions)
      failed[action] = {failed[action].first + calls.first,
                        fmt::format("in {}, {}", name, calls.second)};
  std::vector<std::string> lines;
  lines.reserve(failed.size());
  for (const auto& [action, calls] : failed)
    lines.push_back(fmt::format("{} of {} failed, which is allowed under faults; the last {}",
                                counted(calls.first, "call", "calls"), action, calls.second));
  return lines;
}

std::vector<std::string> scope_lines(const Certificate& certificate) {
  const Inventory& inventory = certificate.assessment.actual.inventory;
  std::vector<std::string> lines = declared_gap_lines(inventory);
  if (const std::string tested = tested_summary(inventory); !tested.empty())
    lines.insert(lines.begin(), "tested: " + tested);
  ClusterExtent most;
  for (const CertificateCell& cell : certificate.cells)
    if (!cell.control_for && (cell.status() == Status::kValid || is_violation(cell.status())))
      most.merge(cell.extent);
  if (most.age_ms > 0)
    lines.push_back(fmt::format("clusters were at most {}{}", most.text(),
                                most.restores == 0
                                    ? ""
                                    : "; " + counted(most.restores, "backup was", "backups were") +
                                          " restored and checked"));
  std::vector<std::string> losses;
  for (const AttemptRow& row : attempt_rows(certificate.cells))
    if (!row.cell.lost_host.empty())
      losses.push_back(fmt::format("{} in {}", row.cell.lost_host, row.name));
  if (!losses.empty())
    lines.push_back(fmt::format("{} lost a host: {}", counted(std::ssize(losses), "run", "runs"),
                                fmt::join(losses, ", ")));
  if (const CertificateBudget& budget = certificate.budget; !budget.left_out.empty())
    lines.push_back(
        fmt::format("left out to fit into {} (--resume with a longer --time-limit runs more): {}",
                    format_duration(budget.time), fmt::join(cases_left_out(certificate), ", ")));
  std::ranges::move(failed_action_lines(certificate), std::back_inserter(lines));
  return lines;
}

std::vector<std::string> growth_lines(const Certificate& certificate) {
  std::vector<std::string> lines;
  for (const auto& [name, cell] : attempt_rows(certificate.cells))
    if (!cell.control_for)
      for (const std::string& resource : cell.growth)
        lines.push_back(fmt::format("{}: {}", name, resource));
  return lines;
}

std::string excuse_line(const RunExcuse& excused) {
  const auto& [cause, observation, evidence] = excused.excuse;
  if (cause == ExcuseCause::kPosixNames)
    return fmt::format("portability warning: {} failed after {}: {}", excused.test_case, evidence,
                       observation);
  return fmt::format("set aside in {}, because {}: {}", excused.test_case, evidence, observation);
}

std::string settings_text(const std::map<std::string, std::string>& settings) {
  std::vector<std::string> parts;
  parts.reserve(settings.size());
  for (const auto& [name, value] : settings) parts.push_back(fmt::format("{}={}", name, value));
  return fmt::to_string(fmt::join(parts, ", "));
}

std::string known_failures_note(const Certificate& certificate) {
  const Assessment& assessment = certificate.assessment;
  const Conclusion& rest = assessment.apart_from_known;
  if (std::ranges::count(assessment.failures, FailureStatus::kKnown, &FailureGroup::status) == 0)
    return rest.verdict == Status::kValid && certificate.verdict() != Status::kValid
               ? "No known failure showed. What their triggers left out does not fail the command."
               : "";
  const std::string skipped =
      assessment.skipped.empty()
          ? ""
          : fmt::format(" Cut short by them, and so no evidence: {}.", listed(assessment.skipped));
  if (rest.verdict == Status::kValid)
    return "All failures are known. They do not fail the command." + skipped;
  return fmt::format("Apart from the known failures, {}: {}.{}", status_word(rest.verdict),
                     rest.reason, skipped);
}

}  // namespace assay::report

namespace assay {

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

}  // namespace assay
