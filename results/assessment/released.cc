#include "results/assessment/released.h"

#include <algorithm>

#include "checkers/anomalies.h"
#include "checkers/clauses.h"

namespace assay {
namespace {

// From counts such as "partition bit" and "partition healed".
void recover_tallies(Verdict& audit) {
  constexpr std::string_view kTookEffect = " bit";
  const std::map<std::string, int64_t> counts(audit.counts.begin(), audit.counts.end());
  for (const auto& [name, count] : counts) {
    if (!name.ends_with(kTookEffect)) continue;
    const std::string kind = name.substr(0, name.size() - kTookEffect.size());
    const auto healed = counts.find(kind + " healed");
    audit.faults.push_back(
        released_tally(kind, count, healed == counts.end() ? 0 : healed->second));
  }
}

// From lines such as "n2 ... (code 3), n2 logged at 3.5 s: LINE", or either half alone.
void recover_crashes(Verdict& exits) {
  for (const std::string& line : exits.witness.value_or(Witness{}).lines) {
    if (const size_t text = line.find(": "); text != std::string::npos) {
      exits.anomalies.push_back(
          {std::string(anomaly_variant::kLoggedPrefix) + line.substr(text + 2)});
    } else if (const size_t open = line.rfind('('); open != std::string::npos) {
      exits.anomalies.push_back({line.substr(open + 1, line.size() - open - 2)});
    }
  }
}

}  // namespace

void upgrade_released_verdict(Verdict& run) {
  for (Verdict& checker : run.children) {
    if (checker.name == "non-vacuity" && checker.faults.empty()) recover_tallies(checker);
    if (checker.name == "node-exits" && checker.anomalies.empty()) recover_crashes(checker);
  }
}

std::map<Guarantee, RunStatus> released_statuses(const Verdict& run, std::string_view workload) {
  std::map<Guarantee, RunStatus> statuses;
  for (const ClauseVerdict& clause : judge_clauses(run, workload)) {
    const Verdict alone{.safety = clause.safety,
                        .progress = clause.blocked ? Progress::kBlocked : Progress::kNotDue};
    const Status status = status_of(alone.word());
    const auto guarantee = parse_guarantee(clause.clause->id);
    if (!guarantee || clause.exercised.empty()) continue;
    if (status == Status::kValid && run.safety == Safety::kVacuous) continue;
    statuses[*guarantee] = {status, clause.check, clause.reason};
  }
  return statuses;
}

RunEvidence released_evidence(Status outcome, const std::map<Guarantee, RunStatus>& statuses) {
  RunEvidence run{.completion = is_violation(outcome) ? Status::kValid : outcome};
  const auto add_finding = [&](Status status, GuaranteeSet violates, const RunStatus& said) {
    const std::string name(to_string(status));
    run.findings.push_back({.status = status,
                            .fingerprint = name,
                            .released = name,
                            .violates = std::move(violates),
                            .check = said.check,
                            .witness = said.reason});
  };
  if (is_violation(outcome)) add_finding(outcome, {}, {});
  for (const auto& [guarantee, said] : statuses) {
    if (is_violation(said.status)) {
      add_finding(said.status, {guarantee}, said);
    } else if (said.status != Status::kVacuous) {
      run.checks[std::string(info_of(guarantee).id)] =
          said.status == Status::kValid ? "" : "undecided";
    }
  }
  return run;
}

FaultTally released_tally(const std::string& kind, int64_t took_effect, int64_t healed) {
  return {kind, parse_required_fault(kind).value_or(FaultEffect::kOther), took_effect, healed};
}

}  // namespace assay
