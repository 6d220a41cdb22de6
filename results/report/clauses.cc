// What one run says of the guarantees, by the rules of a certificate.
#include <map>

#include "checkers/base/formatting.h"
#include "results/assessment/assess.h"
#include "results/report/html_elements.h"
#include "results/report/html_sections.h"
#include "results/report/markup.h"

namespace assay::report {
namespace {

// Only those that the run had something to say about; none of a history of unknown origin.
std::vector<GuaranteeResult> spoken_of(const Report& report) {
  const HistoryHeader& header = report.history.header();
  if (header.workload.empty()) return {};
  const RunEvidence run = evidence_of(report.verdict);
  std::vector<GuaranteeResult> rows = assess(obligations_of(header.raw), {&run, 1}).actual.guarantees;
  std::erase_if(rows, [](const GuaranteeResult& row) { return row.runs == 0; });
  return rows;
}

}  // namespace

std::string clauses_line(const Report& report) {
  std::map<Status, std::vector<std::string>, std::greater<>> by_status;
  for (const GuaranteeResult& row : spoken_of(report)) {
    const GuaranteeInfo& info = info_of(row.guarantee);
    // A valid run is vacuous for a clause only in that its faults missed a group or the leader.
    const bool missed = row.status == Status::kVacuous && status_of(report.verdict.word()) == Status::kValid;
    const Status status = missed ? Status::kNotTested : row.status;
    std::string& entry = by_status[status].emplace_back(row_id(row.guarantee, row.level));
    if (status <= Status::kNotTested) continue;
    if (!info.name.ends_with(info.id)) entry += fmt::format(" {}", info.name);
    entry += fmt::format(" ({})", row.check);
  }
  std::vector<std::string> parts;
  for (const auto& [status, entries] : by_status)
    parts.push_back(fmt::format("{}: {}", status == Status::kNotTested ? "not tested under all required faults" : to_string(status),
                                fmt::join(entries, ", ")));
  return fmt::to_string(fmt::join(parts, "; "));
}

Document guarantees_of_run(const Report& report) {
  Rows rows{{"verdict", "guarantee", "checked by"}};
  for (const GuaranteeResult& row : spoken_of(report)) {
    const std::string_view tone = to_string(row.status == Status::kNotTested ? Status::kVacuous : row.status);
    rows.push_back({Span{.text = std::string(to_string(row.status)), .style = fmt::format("word {}", tone)},
                    Line(Span{.text = guarantee_label(row.guarantee, row.level), .style = "name"}) +
                        fmt::format(": {}", info_of(row.guarantee).passage),
                    shortened(row.check + (row.reason.empty() ? "" : ": ") + row.reason, kTextMax)});
  }
  Document page, table;
  table.table("", rows, "clauses");
  page.group("Guarantees", table);
  return page;
}

}  // namespace assay::report
