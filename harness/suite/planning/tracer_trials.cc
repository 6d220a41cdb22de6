#include "harness/suite/planning/tracer_trials.h"

#include "harness/plan/capabilities.h"
#include "harness/suite/planning/controls.h"
#include "harness/suite/planning/variations.h"

namespace assay {
namespace {

constexpr int kRunsOfATrial = 6;
constexpr int64_t kOperationsMin = 100;
constexpr size_t kTrialsMax = 4;  // a store that crashes in many ways has other troubles

std::set<std::string> new_crashes(const CertificateCell& record, const KnownFailures& known) {
  std::set<std::string> names;
  for (const RunFinding& finding : without_excused(record.full_evidence(), known).findings)
    if (finding.is_crash()) names.insert(finding.fingerprint);
  return names;
}

}  // namespace

std::optional<SuiteCell> TracerTrials::after(const SuiteCell& cell, const CertificateCell& record,
                                             const KnownFailures& known) {
  if (!record.lost_host.empty() && record.status() == Status::kFailed)
    return std::nullopt;  // it runs again
  std::set<std::string> crashes = new_crashes(record, known);
  const bool broke = !crashes.empty() || record.evidence.completion == Status::kFailed;
  bool traced = false;
  if (broke) {
    const auto plan = make_plan(cell.cell.spec);
    traced = plan && is_traced(*plan);
  }
  if (!traced) untraced_crashes_.insert(crashes.begin(), crashes.end());
  keep_own_crashes();
  if (auto waiting = running_.extract(record.id)) {
    Trial& trial = waiting.mapped();
    // An untraced run that did little could not have crashed either.
    const bool did_little = record.status() == Status::kBlocked ||
                            (record.status() == Status::kVacuous && record.ok < kOperationsMin);
    const bool agrees =
        cell.cell.spec.code_coverage ? broke && crashes == trial.crashes : !broke && !did_little;
    if (!agrees) return std::nullopt;
    if (trial.runs < kRunsOfATrial) return next_run(std::move(trial));
    (blamed_ ? *blamed_ : blamed_.emplace()).merge(crashes);
    keep_own_crashes();
    return std::nullopt;
  }
  if (!broke || cell.purpose.repeats_failure || tried_.size() == kTrialsMax) return std::nullopt;
  const auto untraced = untraced_spec(without_other_workloads(cell.cell.spec));
  if (!traced || !untraced || !tried_.insert(crashes).second) return std::nullopt;
  Trial trial{cell, std::move(crashes)};
  trial.original.cell.spec = *untraced;
  return next_run(std::move(trial));
}

void TracerTrials::give_up(const std::string& run) { has_given_up_ |= running_.erase(run) > 0; }

void TracerTrials::keep_own_crashes() {
  if (!blamed_) return;
  for (const std::string& crash : untraced_crashes_) blamed_->erase(crash);
}

std::optional<SuiteCell> TracerTrials::next_run(Trial trial) {
  TestSpec spec = trial.original.cell.spec;
  spec.code_coverage = trial.runs % 2 == 1;
  auto run =
      control_run(trial.original, spec, spec.code_coverage ? Control::kAgain : Control::kUntraced,
                  trial.runs / 2 + 1);
  if (!run) return run;
  run->cell.spec.seed = spec.seed;
  ++trial.runs;
  running_.emplace(run->cell.id, std::move(trial));
  return run;
}

void set_aside_traced_runs(std::vector<CertificateCell>& records,
                           const std::set<std::string>& crashes) {
  constexpr const char* kSuffix = ".set-aside";
  const auto set_aside = [&](CertificateCell& attempt) {
    attempt.id += kSuffix;
    RunPurpose& purpose = attempt.evidence.purpose;
    purpose.repeats_failure = true;
    purpose.tracer_crashes = crashes;
    if (purpose.control_run) purpose.control_run->of += kSuffix;
  };
  std::erase_if(records,
                [](const CertificateCell& record) { return record.status() == Status::kNotRun; });
  for (CertificateCell& record : records) {
    record.elapsed_ms = 0;  // the suite counts its time anew
    if (record.control_for) continue;
    set_aside(record);
    for (CertificateCell& attempt : record.earlier_attempts) set_aside(attempt);
  }
}

}  // namespace assay
