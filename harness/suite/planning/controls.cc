#include "harness/suite/planning/controls.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/plan/plan.h"
#include "harness/suite/planning/purpose.h"
#include "harness/suite/planning/variations.h"
#include "nemesis/faults/ext4.h"
#include "nemesis/selection.h"
#include "results/assessment/failures.h"
#include "results/assessment/triage.h"

namespace assay {
namespace {

constexpr int kRunsOfAControl = 3;

// Such a fault may be the cause, and a run on ext4 would lack it.
bool follows_fault_of_model(const RunFinding& finding, const RunEvidence& run) {
  return std::ranges::any_of(faults_before(finding, run), [](const std::string& kind) {
    const Nemesis* nemesis = find_nemesis(kind);
    return nemesis != nullptr && counterpart_on_ext4(*nemesis) == nullptr;
  });
}

std::vector<RunFinding> new_findings(const RunEvidence& run, const KnownFailures& known) {
  std::vector<RunFinding> findings = run.findings;
  std::erase_if(findings, [&](const RunFinding& one) {
    return one.consequence || is_known(one, run, known);
  });
  return findings;
}

bool precedes_modelled_power_loss(const RunFinding& finding, const RunEvidence& run) {
  return run.power_losses.first_modelled == kNever ||
         finding.time < run.power_losses.first_modelled;
}

// The question is whether a failure needs the disk model, and one symptom answers it.
void settle_other_symptoms(const std::vector<Failure>& failures, std::set<std::string>& settled) {
  const auto is_settled = [&](const std::string& one) { return settled.contains(one); };
  for (const Failure& failure : failures)
    if (std::ranges::any_of(failure.fingerprints, is_settled))
      settled.insert(failure.fingerprints.begin(), failure.fingerprints.end());
}

}  // namespace

TestSpec without_other_workloads(TestSpec spec) {
  for (const std::string& other : std::exchange(spec.beside, {}))
    std::erase_if(spec.set, [&](const auto& one) { return one.first.starts_with(other + "."); });
  return spec;
}

std::optional<SuiteCell> control_run(const SuiteCell& original, TestSpec spec, Control control,
                                     int number) {
  if (number > 1) spec.seed = Rng(spec.seed.value_or(0) + number).next() >> 32;
  spec.require.clear();
  spec.fail_fast = false;  // another symptom may come first
  const auto plan = make_plan(spec);
  if (!plan) return std::nullopt;
  const std::string id = fmt::format("{}.{}-{}", original.cell.id,
                                     kControlNames[static_cast<size_t>(control)], number);
  return SuiteCell{
      .cell = {id, std::move(spec)},
      .name = id,
      .purpose = {.beyond_claims = original.purpose.beyond_claims && control != Control::kExt4,
                  .repeats_failure = true,
                  .control_run = ControlRun{control, original.cell.id}},
      .duration = expected_duration(*plan)};
}

std::vector<SuiteCell> plan_ext4_runs(const CertifyRequest& request,
                                      const std::vector<FailedCase>& failed,
                                      const KnownFailures& known) {
  if (request.unavailable_faults.contains(kPowerLossOnExt4)) return {};
  std::set<std::string> settled;  // fingerprints
  for (const auto& [cell, run] : failed)
    for (const RunFinding& finding : run.findings)
      if (precedes_modelled_power_loss(finding, run) && !follows_fault_of_model(finding, run))
        settled.insert(finding.fingerprint);
  std::vector<RunEvidence> evidence(failed.size());
  std::ranges::transform(failed, evidence.begin(), &FailedCase::run);
  const std::vector<Failure> failures = group_failures(evidence, known);
  settle_other_symptoms(failures, settled);
  std::vector<std::pair<const SuiteCell*, TestSpec>> specs;
  for (const auto& [cell, run] : failed) {
    const size_t before = settled.size();
    const auto spec = spec_on_ext4(without_other_workloads(cell.cell.spec));
    for (const RunFinding& finding : new_findings(run, known))
      if (spec && !follows_fault_of_model(finding, run)) settled.insert(finding.fingerprint);
    if (settled.size() > before) specs.emplace_back(&cell, *spec);
    settle_other_symptoms(failures, settled);
  }
  std::vector<SuiteCell> runs;
  for (int number = 1; number <= kRunsOfAControl; ++number)
    for (const auto& [cell, spec] : specs)
      if (auto run = control_run(*cell, spec, Control::kExt4, number)) {
        run->priority = number == 1 ? CasePriority::kRequired : CasePriority::kByValue;
        runs.push_back(std::move(*run));
      }
  return runs;
}

}  // namespace assay
