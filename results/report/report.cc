#include "results/report/report.h"

#include "checkers/cluster/extent.h"
#include "checkers/cluster/resource_growth.h"
#include "results/report/crash_point_rows.h"
#include "results/report/file_words.h"
#include "results/report/power_loss_notes.h"
#include "results/report/run_facts.h"
#include "results/report/witness_context.h"

namespace assay {
namespace {

std::vector<Operation> operations_of(const History& history, const report::Found& witness) {
  std::vector<Operation> operations;
  if (witness.verdict == nullptr) return operations;
  for (size_t id : witness.verdict->witness->operations) {
    if (id < history.size()) operations.push_back(history[id]);
  }
  return operations;
}

// The invocation of the witness's last operation, or the first exit of a node if that is earlier.
std::optional<Nanos> time_of_failure(const Report& report) {
  std::optional<Nanos> time;
  if (!report.crashes.empty()) time = report.crashes.front().time;
  if (report.witness_operations.empty()) return time;
  Nanos last;
  for (const Operation& op : report.witness_operations) last = std::max(last, op.invoke_time());
  return std::min(time.value_or(last), last);
}

void add_aging_rows(const Verdict& run, std::vector<std::pair<std::string, std::string>>& rows) {
  const Verdict *soak = run.find("soak"), *fill = run.find("fill"), *stats = run.find("stats");
  if (soak != nullptr && !soak->facts.empty()) rows.emplace_back(report::kSoakRow, soak->facts.front().second);
  if (stats == nullptr) return;
  if (soak != nullptr || fill != nullptr) rows.emplace_back(report::kClusterRow, extent_in(run).text());
  for (size_t rule = 0; fill != nullptr && rule < fill->children.size(); ++rule)
    for (const Verdict& copy : fill->children[rule].children)
      if (copy.reason != run.reason) rows.emplace_back(report::kFillRow, copy.reason);
  for (size_t i = 0; fill != nullptr && i < fill->facts.size(); ++i)
    if (fill->facts[i].first == report::kFillRow) rows.push_back(fill->facts[i]);
  for (const auto& [name, text] : stats->facts)
    if (name == kGrowthFact) rows.emplace_back(name, text);
}

std::vector<std::pair<std::string, std::string>> scope_rows(const Report& report) {
  auto rows = report::witness_context_rows(report);
  std::ranges::move(report::run_facts(report.history, report.digest, report.info),
                    std::back_inserter(rows));
  for (const auto& [name, text] : {std::pair{report::kMappingRow, report::mapping_text(report.history)},
                                   {report::kUnusedRow, report::unused_fields_text(report.history)}})
    if (!text.empty()) rows.emplace_back(name, text);
  add_aging_rows(report.verdict, rows);
  if (const auto failure = time_of_failure(report))
    std::ranges::move(report::crash_point_rows(report.history, *failure), std::back_inserter(rows));
  std::ranges::move(report::power_loss_rows(report.verdict), std::back_inserter(rows));
  return rows;
}

}  // namespace

Report::Report(const History& history, const Verdict& verdict, const RunInfo& info)
    : history(history),
      verdict(verdict),
      info(info),
      digest(report::digest_of(history)),
      headline(report::headline_of(verdict, info)),
      evidence(report::evidence_of(verdict, digest, info)),
      witness(report::find_witness(verdict)),
      witness_operations(operations_of(history, witness)),
      scope(scope_rows(*this)) {}

}  // namespace assay
