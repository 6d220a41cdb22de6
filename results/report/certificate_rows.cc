#include "results/report/certificate_rows.h"

#include <algorithm>
#include <functional>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "results/assessment/guarantee_status.h"
#include "results/report/certificate_lines.h"
#include "results/report/markup.h"

namespace assay::report {
namespace certificate_table {
namespace {

struct FaultColumn {
  const char *one, *many;
  std::set<FaultEffect> effects;
};

const std::vector<FaultColumn>& fault_columns() {
  using enum FaultEffect;
  static const std::vector<FaultColumn> columns = {
      {"partition", "partitions", {kPartition}},
      {"pause", "pauses", {kPause}},
      {"kill", "kills", {kCrash}},
      {"power loss", "power losses", {kPowerLoss}},
      {"bad link", "bad links", {kDelay, kPacketLoss, kConnectionReset, kMessages}},
      {"disk fault", "disk faults", {kDiskError, kDiskFull, kDiskDelay, kCorruption}},
      {"wrong clock", "wrong clocks", {kClock}},
      {"overload", "overloads", {kCpu, kMemory, kThreadStall}},
      {"action", "actions", {kMembership, kUpgrade, kRestart, kOther}}};
  return columns;
}

int64_t faults_in(const CertificateCell& cell, const FaultColumn& column) {
  int64_t count = 0;
  for (const FaultEffect effect : column.effects) count += cell.evidence.took_effect(effect);
  return count;
}

// Those whose findings count.
std::vector<const CertificateCell*> runs_of_store(const Certificate& certificate) {
  std::vector<const CertificateCell*> runs;
  for (const auto& [name, cell] : attempt_rows(certificate.cells))
    if (!cell.control_for && (cell.status() == Status::kValid ||
                              !without_excused(cell.full_evidence(), {}).findings.empty()))
      runs.push_back(&cell);
  return runs;
}

const char* topic_of(Guarantee guarantee) {
  using enum Guarantee;
  if (guarantee == kCommitBeforeAck || guarantee == kSurvivingWrites) return "Durability";
  if (guarantee == kAvailability || guarantee == kNoCrashes) return "Liveness";
  if (guarantee == kWorkload) return "Workloads";
  if (guarantee <= kQuorumWrites && guarantee != kLinearizableReads) return "Replication";
  return guarantee >= kUniqueVersions && guarantee <= kTokenIndependence ? "Updates"
                                                                         : "Consistency";
}

// Nothing if the run has not decided it.
std::optional<Status> status_in(const CertificateCell& cell, Guarantee guarantee) {
  const auto said = cell.clauses.find(guarantee);
  if (said == cell.clauses.end() || said->second.status == Status::kUnknown) return std::nullopt;
  return said->second.status;
}

// A run checks V6 through the guarantees on tokens, if it was repeated with another kind of them.
std::optional<Status> status_of_tokens(const CertificateCell& cell,
                                       const std::vector<const CertificateCell*>& runs) {
  const auto is_twin = [&](const CertificateCell* other) {
    return other->token_kind != cell.token_kind && other->seed == cell.seed &&
           other->workload == cell.workload;
  };
  std::optional<Status> worst;
  if (std::ranges::none_of(runs, is_twin)) return worst;
  for (const Guarantee guarantee : kTokenGuarantees)
    worst = std::max(worst, status_in(cell, guarantee));
  return worst;
}

CertificateRow guarantee_row(const Certificate& certificate, const GuaranteeResult& result,
                             const std::vector<const CertificateCell*>& runs) {
  const bool is_workload = result.guarantee == Guarantee::kWorkload;
  CertificateRow row{.topic = topic_of(result.guarantee),
                     .name = std::string(info_of(result.guarantee).name),
                     .label = row_label(result),
                     .status = result.status};
  if (!result.level.empty()) row.name = is_workload ? result.level : result.level + " " + row.name;
  if (result.status >= Status::kUnknown)
    row.note = Line(run_link(result.test_case, result.run_folder)) + ": ";
  row.note += row_note(result);
  if (certificate.expected.contains(result.guarantee))
    row.note += fmt::format(" (expected for this design: {})",
                            to_string(certificate.expected.at(result.guarantee)));
  for (const CertificateCell* cell : runs) {
    const auto status = result.guarantee == Guarantee::kTokenIndependence
                            ? status_of_tokens(*cell, runs)
                            : status_in(*cell, result.guarantee);
    if (status && (!is_workload || cell->evidence.checks.contains(workload_check(result.level))))
      row.runs.push_back({cell, is_violation(*status)});
  }
  return row;
}

Line grid_cell(const CertificateRow& row, const FaultColumn* column) {
  int64_t all = 0, failures = 0;
  for (const auto& [cell, has_failed] : row.runs) {
    if (column != nullptr && faults_in(*cell, *column) == 0) continue;
    ++all;
    failures += has_failed;
  }
  if (failures > 0)
    return Span{.text = fmt::format("{} of {} failed", failures, all), .style = "met broken"};
  if (all == 0) return Span{.text = "-", .style = "met never"};
  return Span{.text = grouped(all), .style = all < 10 ? "met seldom" : "met often"};
}

bool changes_members(const std::string& kind, const RunEvidence& run) {
  const auto fault = std::ranges::find(run.faults, kind, &FaultTally::kind);
  return fault != run.faults.end() && fault->effect == FaultEffect::kMembership;
}

// The action may be the cause, so it has not held.
bool fails_after(const std::string& kind, const CertificateCell& cell) {
  const RunEvidence run = without_excused(cell.full_evidence(), {});
  const auto action = std::ranges::find(run.faults, kind, &FaultTally::kind);
  return action != run.faults.end() && action->first != kNever &&
         std::ranges::any_of(run.findings,
                             [&](const RunFinding& one) { return one.time >= action->first; });
}

CertificateRow item_row(const InventoryItem& item, const std::string& name, const Symptom& symptom,
                        const std::vector<const CertificateCell*>& runs) {
  CertificateRow row{
      .topic = "Maintenance",
      .name = symptom.harm == Harm::kAction ? symptom.part : name,
      .label = capitalised(name),
      .status = item.status == ItemStatus::kTested ? Status::kValid : Status::kNotTested,
      .note = item.reason};
  for (const CertificateCell* cell : runs) {
    const auto& findings = cell->evidence.findings;
    const auto found = std::ranges::find_if(findings, [&](const RunFinding& finding) {
      const Symptom seen = symptom_of(finding);  // earlier releases stored no part of a consequence
      return seen.harm == symptom.harm &&
             (seen.part == symptom.part || seen.part.empty() ||
              (seen.part == kJoinAction && changes_members(symptom.part, cell->evidence)));
    });
    const bool failed = found != findings.end();
    const bool is_suspect = item.id.kind == ItemKind::kAction && fails_after(item.id.name, *cell);
    if (failed || is_suspect || cell->evidence.exercised.contains(item.id))
      row.runs.push_back({cell, failed || is_suspect});
    if (is_suspect && row.status < Status::kUnknown) {
      row.status = Status::kUnknown;
      row.note = Line(run_link(cell->id, cell->run_folder)) + ": a failure followed it";
    }
    if (!failed || found->status <= row.status) continue;
    row.status = found->status;
    row.note = Line(run_link(cell->id, cell->run_folder)) + (": " + found->witness);
  }
  if (row.status == Status::kValid)
    row.note = "held in " + grid_cell(row, nullptr).text() + " of the runs";
  return row;
}

}  // namespace
}  // namespace certificate_table

std::vector<CertificateRow> certificate_rows(const Certificate& certificate) {
  using namespace certificate_table;
  const auto runs = runs_of_store(certificate);
  std::vector<CertificateRow> rows;
  rows.reserve(certificate.assessment.actual.guarantees.size());
  for (const GuaranteeResult& result : certificate.assessment.actual.guarantees)
    rows.push_back(guarantee_row(certificate, result, runs));
  const std::vector<InventoryItem>& items = certificate.assessment.actual.inventory.items;
  for (const InventoryItem& one : items) {
    const std::string& name = one.id.name;
    if (const std::string views = item::view("").name; name.starts_with(views)) {
      const std::string view = name.substr(views.size());
      rows.push_back(item_row(one, "view " + view, {Harm::kView, view}, runs));
    }
    if (one.id.kind != ItemKind::kAction || !one.declared) continue;
    rows.push_back(item_row(one, "action " + name, {Harm::kAction, name}, runs));
    const auto restore = std::ranges::find(items, item::restore(name), &InventoryItem::id);
    if (restore != items.end())
      rows.push_back(item_row(*restore, "restore of " + name, {Harm::kRestore, name}, runs));
  }
  return rows;
}

Span status_badge(Status status) {
  const std::string_view tone = status == Status::kNotClaimed  ? "absent"
                                : status == Status::kNotTested ? "unknown"
                                                               : to_string(status);
  return {.text = status_word(status), .style = fmt::format("badge {}", tone)};
}

Rows fault_grid(const std::vector<CertificateRow>& rows) {
  using namespace certificate_table;
  Rows grid{{Line(), Line(), Line("all runs")}};
  for (const FaultColumn& column : fault_columns()) grid[0].emplace_back(column.one);
  for (const CertificateRow& row : rows) {
    if (row.status == Status::kNotClaimed) continue;
    grid.push_back({Line(row.label), Line(status_badge(row.status)), grid_cell(row, nullptr)});
    for (const FaultColumn& column : fault_columns())
      grid.back().push_back(grid_cell(row, &column));
  }
  return grid;
}

std::string fault_counts_text(const Certificate& certificate) {
  using namespace certificate_table;
  constexpr size_t kNamed = 4;
  const std::vector<FaultColumn>& columns = fault_columns();
  std::vector<int64_t> counts(kNamed + 1);
  for (const CertificateCell* cell : runs_of_store(certificate))
    for (size_t i = 0; i < columns.size(); ++i)
      counts[std::min(i, kNamed)] += faults_in(*cell, columns[i]);
  std::vector<std::string> parts;
  for (size_t i = 0; i <= kNamed; ++i)
    if (counts[i] > 0)
      parts.push_back(i < kNamed ? counted(counts[i], columns[i].one, columns[i].many)
                                 : counted(counts[i], "other", "others"));
  return parts.empty() ? "none" : fmt::to_string(fmt::join(parts, ", "));
}

}  // namespace assay::report
