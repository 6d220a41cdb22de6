#include "harness/suite/planning/follow_ups.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "nemesis/nemesis.h"

namespace assay {
namespace follow_ups {
namespace {

bool may_be_power_loss(const Trigger& trigger) {
  const Nemesis* nemesis = trigger.is_fault() ? find_nemesis(trigger.item.name) : nullptr;
  return nemesis != nullptr &&
         std::ranges::count(effects_within(FaultEffect::kPowerLoss), nemesis->traits().effect) > 0;
}

}  // namespace
}  // namespace follow_ups

std::vector<SuiteCell> FollowUps::after(const SuiteCell& cell) {
  std::vector<SuiteCell> runs;
  const CertificateCell* record = records_.find(cell.cell.id);
  if (record == nullptr || record->status() == Status::kNotRun || cell.control_for ||
      cell.cell.spec.soak)
    return runs;
  if (const auto& control = cell.purpose.control_run; control && control->control == Control::kExt4)
    for (const RunFinding& finding : record->evidence.findings)
      on_ext4_.insert(finding.fingerprint);
  if (cell.purpose.is_diagnostic()) spent_ += milliseconds(record->took_ms);
  // Its members follow, and are shorter.
  const bool is_replaced = cell.is_pack() && record->evidence.completion == Status::kVacuous;
  if (tries_untraced_ && !is_replaced)
    if (auto run = trials_.after(cell, *record, known_))
      due_.emplace_back(std::move(*run), milliseconds(record->took_ms));
  if (cell.purpose.is_diagnostic() || record->evidence.findings.empty() ||
      !followed_.insert(cell.cell.id).second)
    return runs;
  failed_.push_back(cell);
  const auto is_warning = [&](const RunFinding& one) { return record->evidence.is_warning(one); };
  if (std::ranges::any_of(record->evidence.findings, is_warning)) {
    SuiteCell& run = runs.emplace_back(cell);
    run.cell.id += ".as-claimed";
    run.cell.spec.set = cell.claimed_settings;
    run.purpose.beyond_claims = false;
    for (SuiteCell& control : plan_ext4_runs(request_, failed_cases(), known_))
      if (const auto& purpose = control.purpose.control_run; purpose && purpose->of == cell.cell.id)
        runs.push_back(std::move(control));
  }
  return runs;
}

std::vector<SuiteCell> FollowUps::take_trials(bool is_settled, Nanos longest) {
  std::vector<SuiteCell> runs;
  for (auto& [run, took] : std::exchange(due_, {})) {
    const bool has_begun = records_.find(run.cell.id) != nullptr;
    if (!has_begun && (spent_ >= time_ || is_settled)) {
      trials_.give_up(run.cell.id);
    } else if (!has_begun && took > longest) {
      due_.emplace_back(std::move(run), took);
    } else {
      runs.push_back(std::move(run));
    }
  }
  return runs;
}

std::vector<FailedCase> FollowUps::failed_cases() const {
  std::vector<FailedCase> failed;
  for (const SuiteCell& cell : failed_) {
    const CertificateCell& record = *records_.find(cell.cell.id);
    TestSpec& spec = failed.emplace_back(FailedCase{cell, record.full_evidence()}).cell.cell.spec;
    const int64_t idle_rate =
        spec.idle_rate;  // a control run does not save CPU at the failure's cost
    take_spec_as_run(record, folder_, spec);
    spec.idle_rate = idle_rate;
  }
  std::ranges::stable_sort(failed, {}, [](const FailedCase& one) {
    return std::pair(one.cell.is_pack(), one.cell.duration);
  });
  return failed;
}

std::vector<SuiteCell> FollowUps::controls(std::span<const Failure> traced) const {
  std::set<std::string> settled = on_ext4_;
  for (const Failure& failure : traced)
    if (const auto& cause = failure.cause.presumed;
        cause && std::ranges::none_of(cause->triggers, follow_ups::may_be_power_loss))
      settled.insert(failure.fingerprints.begin(), failure.fingerprints.end());
  std::vector<FailedCase> failed = failed_cases();
  for (FailedCase& one : failed)
    std::erase_if(one.run.findings,
                  [&](const RunFinding& finding) { return settled.contains(finding.fingerprint); });
  std::vector<SuiteCell> runs = plan_ext4_runs(request_, failed, known_);
  std::erase_if(runs, [this](const SuiteCell& run) {
    const CertificateCell* record = records_.find(run.cell.id);
    return record != nullptr && record->status() != Status::kFailed;
  });
  return runs;
}

}  // namespace assay
