#include "harness/suite/planning/follow_ups.h"

#include <algorithm>

#include "checkers/history/formatting.h"
#include "harness/plan/episodes.h"
#include "harness/plan/items.h"
#include "harness/plan/plan.h"
#include "harness/suite/planning/purpose.h"
#include "nemesis/faults/ext4.h"
#include "nemesis/selection.h"
#include "results/assessment/triage.h"

namespace assay {
namespace {

constexpr int kRunsOnExt4 = 3;

Result<TestSpec> spec_on_ext4(TestSpec spec) {
  const auto plan = make_plan(spec);
  if (!plan) return plan.error();
  std::vector<FaultSpec>& faults = spec.nemesis.emplace();
  for (const PlannedFault& fault : plan->faults) {
    const Nemesis* counterpart = counterpart_on_ext4(*fault.nemesis);
    if (counterpart != fault.nemesis) set_options(spec.set, *fault.nemesis, {});
    if (counterpart == nullptr) continue;
    const FaultSpec kept{std::string(counterpart->kind()), fault.shapes};
    const auto is_same = [&](const FaultSpec& other) {
      return other.kind == kept.kind && other.shapes == kept.shapes;
    };
    if (std::ranges::none_of(faults, is_same)) faults.push_back(kept);
  }
  keep_possible_episodes(spec);
  if (has_scripted_episodes(spec) && faults_of_scripted(spec).size() > faults.size())
    spec.script = {};
  select_ext4(spec.set);
  return spec;
}

Result<void> add_runs_on_ext4(const SuiteCell& cell, std::vector<SuiteCell>& runs) {
  const auto spec = spec_on_ext4(cell.cell.spec);
  if (!spec) return spec.error();
  const auto plan = make_plan(*spec);
  if (!plan) return plan.error();
  Rng seeds(plan->seed);
  for (int number = 1; number <= kRunsOnExt4; ++number) {
    SuiteCell& run = runs.emplace_back(cell);
    run.cell = {fmt::format("{}.ext4-{}", cell.cell.id, number), *spec};
    run.cell.spec.seed = seeds.next() >> 32;
    run.purpose = purpose_of(*plan);
    run.items = planned_items(*plan);
    run.ext4_repeat_of = cell.cell.id;
  }
  return {};
}

// Such a fault may be the cause, and a run on ext4 would lack it.
bool follows_fault_of_model(const RunFinding& finding, const RunEvidence& run) {
  return std::ranges::any_of(faults_before(finding, run), [](const std::string& kind) {
    const Nemesis* nemesis = find_nemesis(kind);
    return nemesis != nullptr && counterpart_on_ext4(*nemesis) == nullptr;
  });
}

}  // namespace

Result<std::vector<SuiteCell>> FollowUps::after(const SuiteCell& cell,
                                                const Obligations& obligations) {
  std::vector<SuiteCell> runs;
  const CertificateCell* record = records_.find(cell.cell.id);
  if (record == nullptr || cell.control_for || cell.cell.spec.soak ||
      record->evidence.findings.empty() || !followed_.insert(cell.cell.id).second)
    return runs;
  const auto is_warning = [&](const RunFinding& one) { return record->evidence.is_warning(one); };
  if (std::ranges::any_of(record->evidence.findings, is_warning)) {
    SuiteCell& run = runs.emplace_back(cell);
    run.cell.id += ".as-claimed";
    run.cell.spec.set = cell.claimed_settings;
    run.purpose.beyond_claims = false;
  }
  const Nanos modelled = record->evidence.power_losses.first_modelled;
  for (const RunFinding& finding : record->evidence.findings)
    if ((modelled == kNever || finding.time < modelled) &&
        !follows_fault_of_model(finding, record->evidence))
      settled_.insert(finding.fingerprint);
  // A run with another kind of token would be half a pair.
  const auto& kinds = obligations.token_kinds;
  if ((kinds.empty() || cell.token_kind == kinds.front()) && is_new_for_ext4(*record))
    if (const auto added = add_runs_on_ext4(cell, runs); !added) return added.error();
  return runs;
}

bool FollowUps::is_new_for_ext4(const CertificateCell& record) {
  if (request_.unavailable_faults.contains(kPowerLossOnExt4) || !record.ext4_repeat_of.empty())
    return false;
  const size_t before = settled_.size();
  for (const RunFinding& finding : record.evidence.after_modelled_power_loss())
    if (!is_known(finding, record.full_evidence(), known_) &&
        !follows_fault_of_model(finding, record.evidence))
      settled_.insert(finding.fingerprint);
  return settled_.size() > before;
}

}  // namespace assay
