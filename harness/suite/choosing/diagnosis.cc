#include "harness/suite/choosing/diagnosis.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/spec_edits.h"
#include "harness/suite/choosing/tracer_trials.h"
#include "harness/suite/planning/avoidance.h"
#include "harness/suite/planning/purpose.h"
#include "nemesis/faults/ext4.h"
#include "nemesis/selection.h"
#include "results/assessment/triage.h"

namespace assay {
namespace diagnosis {
namespace {

constexpr int kRunsOnExt4 = 3;
constexpr int64_t kShareOfTime = 10;  // one part in so many

// Such a fault may be the cause, and a run on ext4 would lack it.
bool follows_fault_of_model(const RunFinding& finding, const RunEvidence& run) {
  return std::ranges::any_of(faults_before(finding, run), [](const std::string& kind) {
    const Nemesis* nemesis = find_nemesis(kind);
    return nemesis != nullptr && counterpart_on_ext4(*nemesis) == nullptr;
  });
}

bool precedes_modelled_power_loss(const RunFinding& finding, const RunEvidence& run) {
  return run.power_losses.first_modelled == kNever ||
         finding.time < run.power_losses.first_modelled;
}

bool may_be_power_loss(const Trigger& trigger) {
  const Nemesis* nemesis = trigger.is_fault() ? find_nemesis(trigger.item.name) : nullptr;
  return nemesis != nullptr &&
         std::ranges::count(effects_within(FaultEffect::kPowerLoss), nemesis->traits().effect) > 0;
}

bool has_warning(const RunEvidence& run) {
  return std::ranges::any_of(run.findings,
                             [&](const RunFinding& one) { return run.is_warning(one); });
}

// The question is whether a failure needs the disk model, and one symptom answers it.
void settle_other_symptoms(const std::vector<Failure>& failures, std::set<std::string>& settled) {
  const auto is_settled = [&](const std::string& one) { return settled.contains(one); };
  for (const Failure& failure : failures)
    if (std::ranges::any_of(failure.fingerprints, is_settled))
      settled.insert(failure.fingerprints.begin(), failure.fingerprints.end());
}

// The fingerprints of the failures that do not need the disk model.
std::set<std::string> settled_fingerprints(const Records& records) {
  std::set<std::string> settled;
  for (const auto& [run, evidence] : records.troubles())
    for (const RunFinding& finding : evidence.findings)
      if (!run.purpose.control_run && precedes_modelled_power_loss(finding, evidence) &&
          !follows_fault_of_model(finding, evidence))
        settled.insert(finding.fingerprint);
  for (const Failure& failure : records.failures())
    if (const auto& cause = failure.cause.presumed;
        cause && std::ranges::none_of(cause->triggers, may_be_power_loss))
      settled.insert(failure.fingerprints.begin(), failure.fingerprints.end());
  return settled;
}

// The first run with each new failure that may need the disk model.
std::vector<const Trouble*> troubles_for_ext4(const SuiteState& suite) {
  std::vector<const Trouble*> chosen;
  if (suite.plan.request.unavailable_faults.contains(kPowerLossOnExt4)) return chosen;
  std::set<std::string> settled = settled_fingerprints(suite.records);
  for (const Trouble& trouble : suite.records.troubles()) {
    if (trouble.run.purpose.control_run || trouble.run.cell.spec.soak) continue;
    settle_other_symptoms(suite.records.failures(), settled);
    const size_t before = settled.size();
    for (const RunFinding& finding : trouble.evidence.findings)
      if (!finding.consequence && !is_known(finding, trouble.evidence, suite.plan.policy.known) &&
          !follows_fault_of_model(finding, trouble.evidence))
        settled.insert(finding.fingerprint);
    if (settled.size() > before) chosen.push_back(&trouble);
  }
  return chosen;
}

// Each failure gets its first run before any gets a second.
std::optional<PlannedRun> next_on_ext4(const SuiteState& suite, bool of_warnings) {
  if (suite.records.troubles().empty()) return std::nullopt;
  const std::vector<const Trouble*> troubles = troubles_for_ext4(suite);
  for (int number = 1; number <= kRunsOnExt4; ++number) {
    for (const Trouble* trouble : troubles) {
      if (has_warning(trouble->evidence) != of_warnings ||
          suite.records.is_taken(control_id(trouble->run, Control::kExt4, number)))
        continue;
      if (const auto spec = spec_on_ext4(trouble->run.cell.spec))
        if (auto run = control_run(suite.plan, trouble->run, *spec, Control::kExt4, number))
          return run;
    }
  }
  return std::nullopt;
}

std::optional<PlannedRun> as_claimed(const PlannedRun& warned, const SuiteState& suite) {
  const std::string& origin = warned.purpose.origin;
  const PlannedRun* written = suite.plan.find(origin.empty() ? warned.cell.id : origin);
  const std::string id = warned.cell.id + ".as-claimed";
  if (written == nullptr || suite.records.is_taken(id)) return std::nullopt;
  PlannedRun run = *written;
  run.cell.id = id;
  run.cell.spec.seed = warned.cell.spec.seed;
  run.cell.spec.set = written->claimed_settings;
  run.purpose.beyond_claims = false;
  run.purpose.repeats_failure = true;
  avoid(warned.purpose.avoided, run);
  run.purpose.left_out.clear();
  return run;
}

}  // namespace
}  // namespace diagnosis

std::string control_id(const PlannedRun& original, Control control, int number) {
  return fmt::format("{}.{}-{}", original.cell.id, kControlNames[static_cast<size_t>(control)],
                     number);
}

std::optional<PlannedRun> control_run(const TestPlan& plan, const PlannedRun& original,
                                      TestSpec spec, Control control, int number) {
  if (number > 1) spec.seed = Rng(spec.seed.value_or(0) + number).next() >> 32;
  spec.require.clear();
  const auto planned = plan.fitter.plan(spec);
  if (!planned) return std::nullopt;
  const std::string id = control_id(original, control, number);
  return PlannedRun{
      .cell = {id, std::move(spec)},
      .name = id,
      .purpose = {.is_traced = is_traced(*planned),
                  .beyond_claims = original.purpose.beyond_claims && control != Control::kExt4,
                  .repeats_failure = true,
                  .control_run = ControlRun{control, original.cell.id}},
      .duration = expected_duration(*planned)};
}

std::optional<PlannedRun> trial_that_decides(const SuiteState& suite) {
  TracerTrials trials = tracer_trials(suite.plan, suite.records);
  return trials.holds_verdict ? std::move(trials.next) : std::nullopt;
}

std::optional<PlannedRun> rerun_within_claims(const SuiteState& suite) {
  bool has_warned = false;
  for (const auto& [run, evidence] : suite.records.troubles()) {
    if (run.purpose.control_run || !diagnosis::has_warning(evidence)) continue;
    has_warned = true;
    if (auto again = diagnosis::as_claimed(run, suite)) return again;
  }
  return has_warned ? diagnosis::next_on_ext4(suite, true) : std::nullopt;
}

std::optional<PlannedRun> rerun_that_explains(const SuiteState& suite) {
  const Nanos spent = suite.records.diagnosis_time();
  const bool shares_time = suite.time.planned != kNever || suite.time.limit != kNever;
  if (spent >= suite.plan.policy.diagnosis_time ||
      (shares_time && spent * diagnosis::kShareOfTime > suite.records.cluster_time()))
    return std::nullopt;
  std::optional<PlannedRun> run;
  if (suite.plan.policy.explains) run = diagnosis::next_on_ext4(suite, false);
  if (!run) run = tracer_trials(suite.plan, suite.records).next;
  return run && suite.has_time_for(*run) ? run : std::nullopt;
}

}  // namespace assay
