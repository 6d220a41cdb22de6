// What follows from the runs of a certificate.
#include <algorithm>
#include <cmath>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "results/assessment/certificate.h"

namespace assay {
namespace {

void add_certificate_caveats(const Certificate& certificate, Conclusion& conclusion) {
  if (certificate.simulated) conclusion.reason.insert(0, "in simulation, ");
  const CertificateBudget& budget = certificate.budget;
  const std::string stop = stop_text(budget.stop.value_or(SuiteStop{}));
  // Nobody chose that end, so the runs so far are no pass.
  if (conclusion.verdict == Status::kValid && budget.stop &&
      budget.stop->cause >= StopCause::kSignal) {
    conclusion.verdict = Status::kUnknown;
    conclusion.reason.insert(0, "unfinished: so far ");
  }
  if (!stop.empty()) conclusion.reason += "; " + stop;
  if (const std::string share = share_that_ran(certificate); !share.empty())
    conclusion.reason += "; " + share;
  if (budget.needed > Nanos{}) {
    conclusion.reason += fmt::format("; {} was too short, allow about {}",
                                     format_duration(budget.time), format_duration(budget.needed));
  } else if (!budget.left_out.empty()) {
    conclusion.reason += fmt::format(", {} left out for time", cases_left_out(certificate).size());
  }
  const size_t missed =
      std::ranges::count(certificate.requirements, false, &RequirementResult::met);
  if (missed > 0)
    conclusion.reason += fmt::format("; {} missed", counted(missed, "requirement", "requirements"));
}

}  // namespace

std::string stop_text(const SuiteStop& stop) {
  constexpr const char* kCauses[] = {"",
                                     "--max-time",
                                     "--fail-fast",
                                     "a signal",
                                     "a full disk",
                                     "a lost host",
                                     "a store that cannot start"};
  if (stop.cause == StopCause::kNone) return "";
  return fmt::format("stopped by {} after {}{}", kCauses[static_cast<size_t>(stop.cause)],
                     format_duration(seconds(std::max(1LL, std::llround(to_seconds(stop.after))))),
                     stop.planned > stop.after ? " of " + format_duration(stop.planned) : "");
}

std::vector<std::string> cases_left_out(const Certificate& certificate) {
  const auto planned = certificate.planned.value_or(std::vector<PlannedCase>());
  std::vector<std::string> names;
  for (const std::string& id : certificate.budget.left_out) {
    const auto one = std::ranges::find(planned, id, &PlannedCase::id);
    if (one == planned.end() || one->members.empty())
      names.push_back(id);
    else
      names.insert(names.end(), one->members.begin(), one->members.end());
  }
  return names;
}

std::pair<size_t, size_t> cases_run_and_planned(const Certificate& certificate) {
  if (!certificate.planned) return {};
  const auto has_run = [&](const std::string& id) {
    const auto cell = std::ranges::find(certificate.cells, id, &CertificateCell::id);
    return cell != certificate.cells.end() && cell->status() != Status::kNotRun;
  };
  size_t ran = 0, all = 0;
  for (const PlannedCase& planned : *certificate.planned) {
    all += std::max<size_t>(1, planned.members.size());
    if (planned.members.empty()) ran += has_run(planned.id);
    // A pack that decides nothing about its members has them run alone, if there is time.
    for (const std::string& member : planned.members)
      ran += has_run(member) ||
             (has_run(planned.id) && std::ranges::count(certificate.budget.left_out, member) == 0);
  }
  return {ran, all};
}

std::string share_that_ran(const Certificate& certificate) {
  const auto [ran, all] = cases_run_and_planned(certificate);
  return ran == all ? ""
                    : fmt::format("{} of {} ran", ran, counted(all, "test case", "test cases"));
}

RunEvidence CertificateCell::full_evidence() const {
  RunEvidence full = evidence;
  full.name = id;
  full.workload = workload;
  full.set_aside = why_set_aside(evidence);
  full.run_folder = run_folder;
  full.operations = ok;
  full.control_for = control_for;
  full.token_kind = token_kind;
  full.pair = fmt::format("{} {} {}", workload, faults, seed);
  return full;
}

std::vector<RunEvidence> CertificateCell::evidence_of_attempts() const {
  std::vector<RunEvidence> runs;
  for (const CertificateCell* attempt : attempts()) {
    RunEvidence& run = runs.emplace_back(attempt->full_evidence());
    if (attempt != this && run.counts()) run.set_aside = SetAside::kRetried;
  }
  return runs;
}

void assess_certificate(Certificate& certificate, const KnownFailures& known) {
  std::map<std::string, std::set<PlantedKind>> undetected;  // by workload
  for (const CertificateCell& cell : certificate.cells)
    for (const CertificateCell* attempt : cell.attempts())
      for (const auto& [kind, detected] : attempt->planted)
        if (!detected) undetected[cell.workload].insert(kind);
  std::vector<RunEvidence> runs;
  for (const CertificateCell& cell : certificate.cells) {
    for (RunEvidence& run : cell.evidence_of_attempts()) {
      run.undetected = undetected[cell.workload];
      runs.push_back(std::move(run));
    }
  }
  Assessment& assessment = certificate.assessment;
  assessment =
      assess(certificate.obligations, runs, known, certificate.untestable, certificate.inventory);
  add_certificate_caveats(certificate, assessment.actual);
  add_certificate_caveats(certificate, assessment.apart_from_known);
}

std::vector<std::string> limits_of(const Certificate& certificate, Guarantee guarantee) {
  struct Limit {
    Guarantee guarantee;
    const char* what;
    std::optional<FaultEffect> lifted_by;
  };
  static constexpr Limit kLimits[] = {
      {Guarantee::kSingleHistory, "loss of individual messages", FaultEffect::kMessages},
      {Guarantee::kConvergence, "member replacement", FaultEffect::kMembership},
      {Guarantee::kQuorumWrites, "loss of unsynced writes", FaultEffect::kPowerLoss},
      {Guarantee::kUniqueVersions, "clock jumps", FaultEffect::kClock},
      {Guarantee::kConflictDetection,
       "duplicate requests above TCP (TCP itself discards duplicate packets)",
       {}},
      {Guarantee::kIsolation, "predicate reads", {}}};
  std::vector<std::string> limits;
  for (const Limit& limit : kLimits) {
    const auto lifts = [&](const CertificateCell& cell) {
      return !cell.control_for && cell.clauses.contains(guarantee) && limit.lifted_by &&
             cell.evidence.took_effect(*limit.lifted_by) > 0;
    };
    if (limit.guarantee == guarantee && certificate.obligations.claims(guarantee) &&
        std::ranges::none_of(certificate.cells, lifts))
      limits.emplace_back(limit.what);
  }
  return limits;
}

SearchCounts count_search(const Certificate& certificate) {
  SearchCounts counts;
  bool is_done = true;
  for (const CertificateCell& cell : certificate.cells) {
    const RunPurpose& purpose = cell.evidence.purpose;
    if (purpose.control_run || purpose.tracer_crashes) continue;
    if (purpose.is_search()) {
      ++(purpose.source == RunSource::kDrawn ? counts.drawn : counts.written);
      counts.dropped += cell.status() != Status::kValid && !is_violation(cell.status()) &&
                        !cell.evidence.is_safety_undecided;
    } else if (purpose.source != RunSource::kSoak) {
      is_done &= cell.status() != Status::kNotRun;
      counts.checklist_time = std::max(counts.checklist_time, milliseconds(cell.elapsed_ms));
    }
  }
  if (!is_done) counts.checklist_time = {};
  return counts;
}

Nanos first_seen(const Certificate& certificate, const Failure& failure) {
  std::set<std::pair<std::string, std::string>> runs;
  for (const FailedRun& run : failure.runs) runs.emplace(run.name, run.run_folder);
  Nanos first = kNever;
  for (const CertificateCell& cell : certificate.cells)
    for (const CertificateCell* attempt : cell.attempts())
      if (runs.contains({attempt->id, attempt->run_folder}))
        first = std::min(first, milliseconds(attempt->elapsed_ms));
  return first == kNever ? Nanos{} : first;
}

RunCounts count_runs(const Certificate& certificate) {
  RunCounts counts;
  for (const CertificateCell& cell : certificate.cells) {
    if (cell.control_for || cell.evidence.purpose.is_diagnostic()) continue;
    const Status status = without_excused(cell.evidence, {}).outcome();
    if (cell.status() != Status::kValid && !is_violation(status)) continue;
    ++counts.runs;
    counts.invalid += status == Status::kInvalid;
    counts.operations += cell.ok;
  }
  return counts;
}

}  // namespace assay
