#include "harness/suite/certify/recheck.h"

#include <algorithm>

#include "checkers/cluster/harness_failure.h"
#include "checkers/history/formatting.h"
#include "checkers/history/own_calls.h"
#include "harness/checking.h"
#include "harness/plan/describe.h"
#include "harness/suite/executor.h"
#include "harness/suite/records.h"
#include "harness/suite/retention.h"
#include "results/store.h"

namespace assay {

Result<RecheckedRun> recheck_run(const std::string& folder, const CertificateCell& record) {
  if (record.history_hash.empty()) return input_error("a verdict without a history");
  const std::string run_folder = folder + "/" + record.run_folder;
  if (const auto run = RunFolder::open(run_folder, "");
      run && is_prunable(record) && run->pruned_hash() == record.history_hash) {
    auto stored = run->read_verdict();
    if (!stored) return input_error("a pruned run without a readable verdict.json");
    return RecheckedRun{std::move(*stored)};
  }
  const std::string path = history_path_in(run_folder);
  const auto hash = hash_history(path);
  if (!hash) return hash.error();
  if (*hash != record.history_hash)
    return input_error(
        fmt::format("history hash mismatch: expected {}, found {}", record.history_hash, *hash));
  if (record.status() == Status::kFailed) return RecheckedRun{};
  CheckLimits limits;
  if (record.rechecked) limits.time = kRecheckBudget;
  auto checked = check_file(path, {}, limits);
  if (!checked) return checked.error();
  if (needs_workload_program(checked->history.header().raw)) {
    const auto run = RunFolder::open(run_folder, "");
    auto stored = run ? run->read_verdict() : run.error();
    if (!stored) return stored.error();
    // What the other checkers prove needs no program.
    if (checked->verdict.word() <= std::max(stored->word(), Word::kUnknown))
      checked->verdict = std::move(*stored);
  }
  // Of a run whose harness failed, only the proven violations were recorded.
  if (harness_suspect_from(checked->history) != kNever)
    std::erase_if(checked->verdict.children,
                  [](const Verdict& part) { return part.safety != Safety::kInvalid; });
  return RecheckedRun{std::move(checked->verdict), std::move(checked->history)};
}

void restore_evidence(const std::string& folder, const Suite& suite,
                      std::vector<CertificateCell>& records) {
  const auto restore = [&](CertificateCell& record) {
    if (!record.released_evidence) return;
    const auto planned = std::ranges::find_if(
        suite.cells, [&](const SuiteCell& cell) { return cell.cell.id == record.id; });
    if (planned != suite.cells.end()) record.evidence.purpose = planned->purpose;
    record.released_evidence = false;
    if (record.status() == Status::kFailed || record.status() == Status::kNotRun) return;
    if (const auto run = recheck_run(folder, record))
      take_verdict(run->verdict, suite.obligations, record);
  };
  for (CertificateCell& record : records) {
    std::ranges::for_each(record.earlier_attempts, restore);
    restore(record);
  }
}

}  // namespace assay
