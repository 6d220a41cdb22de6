#include "harness/suite/certify/recheck.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/cluster/harness_failure.h"
#include "checkers/foreign/checking.h"
#include "checkers/history/own_calls.h"
#include "harness/plan/describe.h"
#include "harness/plan/piped_program.h"
#include "harness/suite/executing/executor.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/recording/retention.h"
#include "results/stored/store.h"

namespace assay {
namespace {

// Either may be absent: a verdict omits some checkers that found nothing to check. One that has
// found a violation does not say whether it went on to the end.
bool may_be_cut_short(const Verdict* then, const Verdict* now) {
  const auto is = [](const Verdict* part, Safety safety) {
    return part != nullptr && part->safety == safety;
  };
  return is(then, Safety::kUnknown) || is(now, Safety::kUnknown) ||
         (is(then, Safety::kInvalid) && is(now, Safety::kInvalid));
}

// `only_violations`: both verdicts omit every other checker.
Verdict with_stored_parts(const Verdict& fresh, const Verdict& stored, bool only_violations) {
  const auto keeps_stored = [&](const std::string& name) {
    return find_checker(name) != nullptr &&
           (only_violations || may_be_cut_short(stored.find(name), fresh.find(name)));
  };
  Verdict mixed{.name = fresh.name, .reason = stored.reason, .facts = fresh.facts};
  for (const Verdict& part : stored.children)
    if (const Verdict* taken = keeps_stored(part.name) ? &part : fresh.find(part.name))
      mixed.add(*taken);
  for (const Verdict& part : fresh.children)
    if (stored.find(part.name) == nullptr && !keeps_stored(part.name)) mixed.add(part);
  return mixed;
}

// Checks a history that needs a workload program once more, with it. To any other history, a
// program would be a replacement for its checkers.
Result<Checked> check_with_model(const std::string& path, const std::vector<std::string>* command,
                                 const CheckLimits& limits) {
  auto checked = check_file(path, {}, limits);
  if (!checked || command == nullptr || !needs_workload_program(checked->history.header().raw))
    return checked;
  const auto program = piped_program(*command);
  return check_file(path, {.program = program.get()}, limits);
}

}  // namespace

Result<RecheckedRun> recheck_run(const std::string& folder, const CertificateCell& record,
                                 const ModelCommands& models) {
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
  // What was decided then should be decided now, also on a slower machine.
  if (record.evidence.completion != Status::kUnknown) limits.time = kRecheckBudget;
  const auto model = models.find(models.contains(record.workload) ? record.workload : "");
  auto checked = check_with_model(path, model == models.end() ? nullptr : &model->second, limits);
  if (!checked) return checked.error();
  RecheckedRun run{.verdict = std::move(checked->verdict),
                   .lacks_program = model == models.end() &&
                                    needs_workload_program(checked->history.header().raw)};
  // Of a run whose harness failed, only the proven violations were recorded.
  const bool harness_failed = harness_suspect_from(checked->history) != kNever;
  const Nanos lost_at = outages_stand_until(checked->history, !record.lost_host.empty());
  if (harness_failed || !record.lost_host.empty())
    std::erase_if(run.verdict.children,
                  [=](const Verdict& part) { return !is_proven_before(part, lost_at); });
  if (const auto stored = stored_verdict(run_folder))
    run.within_limits = with_stored_parts(
        run.verdict, *stored,
        (harness_failed && stored->safety == Safety::kInvalid) || !record.lost_host.empty());
  if (run.lacks_program) {
    if (!run.within_limits)
      return input_error("a run of a workload program without a readable verdict.json");
    run.verdict = *run.within_limits;
  }
  run.history = std::move(checked->history);
  return run;
}

}  // namespace assay
