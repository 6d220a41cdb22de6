#include "results/assessment/released.h"

#include <algorithm>

#include "checkers/witness/anomalies.h"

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

RunEvidence released_evidence(Status outcome, std::vector<std::string> fingerprints,
                              const std::map<Guarantee, RunStatus>& statuses) {
  if (!is_violation(outcome)) return {.completion = outcome};
  RunEvidence run{.completion = Status::kValid};
  GuaranteeSet violates;
  for (const auto& [guarantee, said] : statuses)
    if (is_violation(said.status)) violates.insert(guarantee);
  if (fingerprints.empty()) fingerprints.emplace_back(to_string(outcome));
  for (const std::string& name : fingerprints)
    run.findings.push_back({.status = outcome, .fingerprint = name, .violates = violates});
  return run;
}

FaultTally released_tally(const std::string& kind, int64_t took_effect, int64_t healed) {
  return {kind, parse_required_fault(kind).value_or(FaultEffect::kOther), took_effect, healed};
}

}  // namespace assay
