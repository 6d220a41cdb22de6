#include "harness/suite/planning/controls.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/plan.h"
#include "harness/suite/planning/purpose.h"
#include "harness/suite/planning/variations.h"
#include "nemesis/faults/ext4.h"
#include "nemesis/selection.h"
#include "results/assessment/triage.h"

namespace assay {
namespace {

constexpr int kRunsOfAControl = 3;
constexpr Nanos kFaultlessLoadMax = seconds(40);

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

// An operator's actions are no faults, and without them there is no backup to restore.
std::vector<FaultSpec> actions_of(const Plan& plan) {
  std::vector<FaultSpec> actions;
  for (const PlannedFault& fault : plan.faults)
    if (fault.nemesis->is_action())
      actions.push_back({std::string(fault.nemesis->kind()), fault.shapes});
  return actions;
}

class ControlPlanner {
 public:
  ControlPlanner(const CertifyRequest& request, const std::vector<FailedCase>& failed)
      : has_ext4_(!request.unavailable_faults.contains(kPowerLossOnExt4)) {
    for (const auto& [cell, run] : failed)
      for (const RunFinding& finding : run.findings)
        if (precedes_modelled_power_loss(finding, run) && !follows_fault_of_model(finding, run))
          settled_.emplace(finding.fingerprint, Control::kExt4);
  }

  void add(const FailedCase& failed, const std::vector<RunFinding>& findings, Control control) {
    std::optional<TestSpec> spec;
    for (const RunFinding& finding : findings) {
      if (settled_.contains({finding.fingerprint, control})) continue;
      if (auto changed = changed_spec(failed, finding, control)) {
        settled_.emplace(finding.fingerprint, control);
        if (!spec) spec = std::move(changed);
      } else if (control != Control::kExt4 && !failed.run.is_warning(finding)) {
        settled_.emplace(finding.fingerprint, control);  // the run itself has lacked that
      }
    }
    for (int number = 1; spec && number <= kRunsOfAControl; ++number)
      if (auto run = control_run(failed.cell, *spec, control, number))
        runs_.emplace(number + static_cast<int>(control), std::move(*run));
  }

  std::vector<SuiteCell> take() {
    std::vector<SuiteCell> runs;
    runs.reserve(runs_.size());
    for (auto& [rank, run] : runs_) runs.push_back(std::move(run));
    return runs;
  }

 private:
  // Nothing if the control does not apply.
  std::optional<TestSpec> changed_spec(const FailedCase& failed, const RunFinding& finding,
                                       Control control) const {
    TestSpec spec = failed.cell.cell.spec;
    const auto plan = make_plan(spec);
    const auto possible = [](const Result<TestSpec>& made) {
      return made ? std::optional(*made) : std::nullopt;
    };
    if (!plan || (failed.run.is_warning(finding) && control != Control::kExt4)) return std::nullopt;
    switch (control) {
      case Control::kAgain:
        return spec;
      case Control::kNoFaults:
        if (actions_of(*plan).size() == plan->faults.size()) return std::nullopt;
        keep_only_faults(spec, actions_of(*plan));
        // Restarts and catching up may only hasten what more load would do as well.
        spec.time_limit =
            std::max(spec.time_limit,
                     seconds(2) * (std::min(finding.time, kFaultlessLoadMax / 2) / seconds(1)));
        return spec;
      case Control::kExt4:
        if (!has_ext4_ || follows_fault_of_model(finding, failed.run)) return std::nullopt;
        return possible(spec_on_ext4(spec));
      case Control::kUntraced:
        return is_traced(*plan) ? possible(untraced_spec(spec)) : std::nullopt;
      case Control::kLowRate:
        spec.rate /= 5;
        spec.idle_rate = 0;
        return spec.rate >= 10 ? std::optional(spec) : std::nullopt;
    }
    return std::nullopt;
  }

  const bool has_ext4_;
  std::set<std::pair<std::string, Control>> settled_;
  std::multimap<int, SuiteCell> runs_;
};

}  // namespace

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

std::vector<SuiteCell> plan_controls(const CertifyRequest& request,
                                     const std::vector<FailedCase>& failed,
                                     const KnownFailures& known) {
  ControlPlanner planner(request, failed);
  for (size_t control = 0; control < std::size(kControlNames); ++control)
    for (const FailedCase& one : failed)
      planner.add(one, new_findings(one.run, known), static_cast<Control>(control));
  return planner.take();
}

}  // namespace assay
