#include "results/assessment/evidence.h"

#include <algorithm>

#include "checkers/cluster/soak.h"
#include "checkers/judging/fact_table.h"
#include "results/assessment/anomaly_kinds.h"
#include "results/assessment/triage.h"

namespace assay {
namespace {

// The part that an undecided check stopped at; nullptr if all are decided.
const Verdict* undecided_part(const Verdict& check) {
  for (const Verdict& child : check.children)
    if (const Verdict* part = undecided_part(child)) return part;
  return check.safety == Safety::kUnknown || check.progress == Progress::kUnknown ? &check
                                                                                  : nullptr;
}

// A violation outranks these outcomes in the verdict's own word.
void take_completion(const Verdict& run, RunEvidence& evidence) {
  evidence.completion = status_of(run.word());
  evidence.reason = run.reason;
  if (!is_violation(evidence.completion)) return;
  evidence.completion = Status::kValid;
  const auto worsen = [&](Status status, const std::string& reason) {
    if (status <= evidence.completion) return;
    evidence.completion = status;
    evidence.reason = reason;
  };
  for (const Verdict& checker : run.children) {
    if (checker.safety == Safety::kVacuous) worsen(Status::kVacuous, checker.reason);
    if (const Verdict* part = undecided_part(checker)) worsen(Status::kUnknown, part->reason);
  }
  // After a harness failure, a verdict keeps nothing but its proven violations.
  const auto is_proven = [&](const Verdict& part) {
    return part.safety == Safety::kInvalid ||
           (part.word() == Word::kBlocked && part.safety != Safety::kUnknown &&
            run.safety == Safety::kUnknown);
  };
  if (std::ranges::all_of(run.children, is_proven))
    worsen(Status::kFailed, "the harness failed after the violation");
}

void take_check(const Verdict& check, const std::string& path, RunEvidence& evidence) {
  if (check.safety == Safety::kVacuous) return;
  const bool of_progress = kind_of(path, {}).violates.contains(Guarantee::kAvailability);
  if (of_progress && check.progress == Progress::kNotDue) return;
  const Verdict* undecided = undecided_part(check);
  evidence.checks[path] = undecided != nullptr ? undecided->reason : "";
}

void take_excuses(const Verdict& check, RunEvidence& evidence) {
  evidence.excuses.insert(evidence.excuses.end(), check.excuses.begin(), check.excuses.end());
  for (const Verdict& child : check.children) take_excuses(child, evidence);
}

// A finding whose own guarantees are not claimed counts against the next most likely one.
bool counts_against(const RunFinding& finding, const Obligations& obligations,
                    Guarantee guarantee) {
  const auto is_claimed = [&](Guarantee one) { return obligations.claims(one); };
  if (finding.violates.contains(guarantee)) return true;
  if (std::ranges::any_of(finding.violates, is_claimed)) return false;
  const auto first = std::ranges::find_if(finding.suspects, is_claimed);
  return first != finding.suspects.end() && *first == guarantee;
}

}  // namespace

Status RunEvidence::outcome() const {
  Status worst = completion;
  for (const RunFinding& finding : findings) worst = std::max(worst, finding.status);
  return worst;
}

ItemSet RunEvidence::tested_items() const {
  const bool is_decided = completion == Status::kValid || !findings.empty();
  return is_decided && !control_for && !purpose.repeats_failure ? exercised : ItemSet{};
}

int64_t RunEvidence::took_effect(FaultEffect effect) const {
  int64_t count = 0;
  for (const FaultTally& fault : faults)
    if (fault.effect == effect) count += fault.took_effect;
  return count;
}

std::vector<RunFinding> RunEvidence::after_modelled_power_loss() const {
  if (power_losses.first_modelled == kNever) return {};
  std::vector<RunFinding> after = findings;
  std::erase_if(after, [&](const RunFinding& finding) {
    return finding.consequence || finding.time < power_losses.first_modelled;
  });
  return after;
}

bool RunEvidence::precedes_all_faults(const RunFinding& finding) const {
  // After a harness failure, a verdict no longer lists the faults.
  return completion != Status::kFailed && std::ranges::all_of(faults, [&](const FaultTally& fault) {
           return fault.first == kNever ? fault.took_effect == 0 : fault.first > finding.time;
         });
}

bool RunEvidence::is_detected() const {
  return control_for && std::ranges::any_of(findings, [&](const RunFinding& finding) {
           return finding.status == Status::kInvalid && finding.violates.contains(*control_for);
         });
}

bool RunEvidence::is_warning(const RunFinding& finding) const {
  if (const Nanos first = power_losses.first_posix_only; power_losses.first_modelled != kNever)
    return purpose.beyond_claims && first != kNever && first <= finding.time;
  // The history does not say what its power losses undid.
  return purpose.beyond_claims && std::ranges::any_of(faults, [&](const FaultTally& fault) {
           return fault.effect == FaultEffect::kPowerLoss && fault.first <= finding.time;
         });
}

bool RunEvidence::is_due_to_tracer(const RunFinding& finding) const {
  return std::ranges::any_of(findings, [&](const RunFinding& crash) {
    return crash.is_crash() && purpose.tracer_crashes &&
           purpose.tracer_crashes->contains(crash.fingerprint) &&
           (finding.fingerprint == crash.fingerprint || finding.status == Status::kBlocked);
  });
}

SetAside why_set_aside(const RunEvidence& run) {
  const RunPurpose& purpose = run.purpose;
  if (purpose.tracer_crashes) return SetAside::kTraced;
  if (purpose.control_run) return SetAside::kDiagnosis;
  // No other run can stand in for a history that may hide a violation.
  if (run.is_safety_undecided && !purpose.repeats_failure) return SetAside::kNo;
  if (purpose.is_search()) return SetAside::kSearch;
  if (purpose.repeats_failure && run.completion != Status::kFailed) return SetAside::kRepeat;
  if (purpose.source == RunSource::kMakeUp && run.completion != Status::kValid)
    return SetAside::kMissedGoals;
  return SetAside::kNo;
}

RunEvidence evidence_of(const Verdict& run) {
  RunEvidence evidence{.power_losses = power_losses(run),
                       .incidents = incidents_in(run),
                       .findings = findings_of(run),
                       .unchecked = unchecked_in(run)};
  take_completion(run, evidence);
  evidence.is_safety_undecided =
      evidence.completion == Status::kUnknown &&
      (run.safety == Safety::kUnknown ||
       std::ranges::count(run.children, Safety::kUnknown, &Verdict::safety) > 0);
  take_excuses(run, evidence);
  bool vacuous = run.safety == Safety::kVacuous;
  for (const Verdict& checker : run.children) {
    vacuous |= checker.safety == Safety::kVacuous;
    // Faults that this history does not show may explain a finding, but are no evidence for a pass.
    for (const FaultTally& fault : checker.faults)
      if (fault.first != kInEarlierSegment || !evidence.findings.empty())
        evidence.faults.push_back(fault);
    for (const std::string& text : checker.exercised)
      if (const auto id = parse_item_id(text)) evidence.exercised.insert(*id);
    take_check(checker, checker.name, evidence);
    if (!has_rules(checker.name)) continue;
    for (const Verdict& rule : checker.children)
      take_check(rule, checker.name + "/" + rule.name, evidence);
  }
  if (evidence.findings.empty())
    for (FaultTally& fault : evidence.faults) fault.starts.clear();  // they only rank suspects
  if (vacuous || evidence.completion == Status::kFailed)
    std::erase_if(evidence.checks, [](const auto& check) { return check.second.empty(); });
  return evidence;
}

RunStatus status_in_run(const RunEvidence& run, const Obligations& obligations,
                        Guarantee guarantee) {
  std::optional<RunStatus> worst;
  const auto take = [&](Status status, const std::string& check, const std::string& reason) {
    if (!worst || status > worst->status) worst = RunStatus{status, check, reason};
  };
  for (const Obligation& obligation : obligations.guarantees)
    for (const auto& [check, undecided] : run.checks)
      if (obligation.guarantee == guarantee && obligation.checks.contains(check))
        take(undecided.empty() ? Status::kValid : Status::kUnknown, check, undecided);
  for (const auto& [check, undecided] : run.checks)
    if (!undecided.empty() && is_precondition(check, guarantee))
      take(Status::kUnknown, check, undecided);
  for (const RunFinding& finding : run.findings) {
    if (counts_against(finding, obligations, guarantee)) {
      take(finding.status, finding.check, finding.witness);
    } else if (const Obligation* obligation = obligations.find(guarantee);
               finding.violates.contains(Guarantee::kWorkload) && obligation != nullptr &&
               obligation->checks.contains(finding.check)) {
      take(Status::kUnknown, finding.check,
           "the workload that tests it failed: " + finding.witness);
    } else if (!obligations.ordered_revisions && finding.status == Status::kInvalid &&
               finding.suspects.contains(guarantee) && !faults_before(finding, run).empty()) {
      take(Status::kUnknown, finding.check,
           "without ordered revisions, this anomaly cannot be told from a lost write: " +
               finding.witness);
    }
  }
  return worst.value_or(RunStatus{});
}

}  // namespace assay
