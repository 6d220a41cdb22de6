#include <algorithm>
#include <cmath>
#include <cstdio>

#include "checkers/clauses.h"
#include "checkers/history/formatting.h"
#include "checkers/words.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/certify/records.h"
#include "harness/suite/certify/token_kinds.h"
#include "harness/plan/plan.h"

namespace assay {
namespace {

// invalid > blocked > unknown > valid: what the worst run says of a clause.
int weight(const std::string& word) {
  if (word == "invalid") return 4;
  if (word == "blocked") return 3;
  if (word == "unknown") return 2;
  return word == "valid" ? 1 : 0;
}

bool contains(const std::vector<std::string>& list, const std::string& item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

std::vector<std::string> with_names(std::vector<std::string> clause_ids) {
  for (std::string& id : clause_ids) id = fmt::format("{} ({})", id, clause_name(id));
  return clause_ids;
}

class Maker {
 public:
  Maker(const CertifyRequest& request, const Suite& suite, std::vector<CertificateCell> cells,
        CertificateRules rules)
      : request_(request), suite_(suite) {
    certificate_.rules = rules;
    certificate_.untested_claims = suite.untested_claims;
    certificate_.target = request.target;
    certificate_.settings = request.settings;
    certificate_.profile = request.profile.name;
    certificate_.contract = request.contract;
    certificate_.simulated = request.backend == BackendKind::kSim;
    certificate_.seed = request.seed;
    if (request.shards > 1)
      certificate_.shard = std::to_string(request.shard) + "/" + std::to_string(request.shards);
    certificate_.exclusions = suite.exclusions;
    certificate_.cells = std::move(cells);
  }

  Certificate make() {
    for (const Clause& clause : all_clauses()) certificate_.clauses.push_back(judge(clause));
    judge_canaries();
    conclude();
    return std::move(certificate_);
  }

 private:
  CertificateClause judge(const Clause& clause) {
    CertificateClause out;
    out.id = clause.id;
    out.title = clause.title;
    out.passage = clause.passage;
    out.word = "vacuous";
    out.expected = expected_of(request_.target, clause.id);
    for (std::string_view what : clause.not_exercised) out.not_exercised.emplace_back(what);
    const bool compares = !clause.same_verdicts.empty();
    if (contains(suite_.not_claimed, out.id) || (compares && suite_.token_kinds.size() < 2)) {
      out.word = "not claimed";
      out.reason = compares ? "only one token type was used, so there is nothing to compare" : "the target does not claim it";
      if (out.id == "isolation") out.reason += ", or the profile runs no transactions";
      return out;
    }
    if (request_.contract == "weak" && !of_weak(clause)) {
      out.word = "not claimed";
      out.reason = "the weak contract does not require it";
      return out;
    }
    for (const std::string& fault : required_faults(clause, suite_)) out.threats.push_back({fault, 0, ""});
    if (compares) {
      compare_token_kinds(clause, suite_, certificate_.cells, out);
    } else {
      for (const CertificateCell& cell : certificate_.cells) take(cell, out);
    }
    ask_for_threats(out);
    if (out.id == "H4" && out.word == "valid" && !suite_.weaker_reads.empty()) {
      out.word = "not claimed";
      out.reason = fmt::format("the target claims only {} reads, and that claim held", suite_.weaker_reads);
    }
    return out;
  }

  static bool of_weak(const Clause& clause) {
    return std::any_of(clause.checks.begin(), clause.checks.end(), [](const ClauseCheck& check) {
      return of_weak_contract(check.checker);
    });
  }

  // A run with another kind of token than the request's may break a clause, and is no evidence for it.
  bool is_other_kind(const CertificateCell& cell) const {
    return !cell.token_kind.empty() && !suite_.token_kinds.empty() && cell.token_kind != suite_.token_kinds.front();
  }

  void take(const CertificateCell& cell, CertificateClause& out) const {
    const auto said = cell.clauses.find(out.id);
    if (!cell.canary_of.empty() || said == cell.clauses.end()) return;
    const auto& [word, check, reason] = said->second;
    if (is_other_kind(cell) && word != "invalid") return;
    ++out.cells;
    out.operations += cell.ok;
    if (!contains(out.checks, check)) out.checks.push_back(check);
    for (const auto& [fault, bit] : cell.bit) {
      out.faults_bit += bit;
      if (fault == "membership" && bit > 0) std::erase(out.not_exercised, "member replacement");
      if (fault == kMessagesFault && bit > 0 && certificate_.simulated) std::erase(out.not_exercised, "loss of individual messages");
      for (CertificateThreat& threat : out.threats)
        if (threat.fault == fault) threat.bit += bit;
    }
    for (const auto& [fault, healed] : cell.healed) out.recoveries += healed;
    if (weight(word) <= weight(out.word)) return;
    out.word = word;
    out.check = check;
    out.cell = cell.id;
    if (word != "valid") out.reason = reason;
  }

  // Without a fault that was to threaten it, a clause that holds says little.
  void ask_for_threats(CertificateClause& out) {
    std::vector<std::string> missing;
    for (CertificateThreat& threat : out.threats) {
      if (contains(suite_.excluded_faults, threat.fault)) threat.excluded = "not possible here";
      if (threat.fault == "power-loss" && threat.bit > 0)
        std::erase(out.not_exercised, "loss of unsynced writes");
      if (threat.bit == 0 && threat.excluded.empty()) missing.push_back(threat.fault);
    }
    if (out.word == "vacuous" && out.reason.empty()) out.reason = "no run produced evidence for this clause";
    if (out.word != "valid" || missing.empty()) return;
    out.word = "vacuous";
    out.reason = "required faults did not take effect in any run that covers this clause: " + listed(missing);
  }

  void judge_canaries() {
    for (const CertificateCell& cell : certificate_.cells) {
      if (cell.canary_of.empty()) continue;
      if (is_convicted(cell)) {
        ++canaries_;
      } else {
        certificate_.not_exercised.push_back("the negative control " + cell.target + " was not detected for " +
                                             cell.canary_of + " (" + cell.word +
                                             "): a similar bug in the target could have been missed");
        missed_.push_back(cell.target);
        doubt(cell);
      }
    }
  }
  // That a clause holds says little where a store that breaks it was not found out.
  void doubt(const CertificateCell& canary) {
    for (CertificateClause& clause : certificate_.clauses) {
      if (clause.id != canary.canary_of || clause.word != "valid") continue;
      clause.word = "vacuous";
      clause.reason = "the negative control " + canary.target + " was not detected";
    }
  }

  std::vector<std::string> clauses_that_are(std::string_view word) const {
    std::vector<std::string> ids;
    for (const CertificateClause& clause : certificate_.clauses)
      if (clause.word == word) ids.push_back(clause.id);
    return ids;
  }

  // A violation counts in any attempt. A negative control counts only if the harness failed.
  std::vector<std::string> cases_that_are(std::string_view word) const {
    std::vector<std::string> ids;
    for (const CertificateCell& cell : certificate_.cells) {
      if (!cell.canary_of.empty() && word != "failed") continue;
      for (const CertificateCell* attempt : cell.attempts())
        if (attempt->word == word && (attempt == &cell || shows_violation(*attempt)) && !contains(ids, cell.id))
          ids.push_back(cell.id);
    }
    return ids;
  }

  // The first finding that applies decides the verdict.
  void decide(const char* word, const char* finding, std::vector<std::string> names) {
    constexpr size_t kNamesMax = 12;
    if (names.empty() || !certificate_.word.empty()) return;
    if (names.size() > kNamesMax) {
      names[kNamesMax - 1] = fmt::format("{} more", names.size() - kNamesMax + 1);
      names.resize(kNamesMax);
    }
    certificate_.word = word;
    certificate_.sentence = finding + listed(names);
  }

  void conclude() {
    for (const CertificateClause& clause : certificate_.clauses)
      for (const std::string& what : clause.not_exercised)
        certificate_.not_exercised.push_back(clause.id + ": " + what);
    const bool by_case = certificate_.rules == CertificateRules::kWorstTestCase;
    decide("invalid", "the store violates ", with_names(clauses_that_are("invalid")));
    decide("invalid", "a violation outside the clauses was found in ", cases_that_are("invalid"));
    if (by_case) decide("failed", "the harness failed in ", cases_that_are("failed"));
    decide("blocked", "no safety violation, but the store made no progress in tests of ", clauses_that_are("blocked"));
    if (by_case) decide("blocked", "no safety violation, but the store was unavailable in ", cases_that_are("blocked"));
    decide("unknown", "undecided: ", clauses_that_are("unknown"));
    if (by_case) decide("unknown", "undecided: ", cases_that_are("unknown"));
    decide("vacuous", "test cases were not run: ", cases_that_are("not played"));
    decide("vacuous", "negative controls were not detected: ", missed_);
    decide("vacuous", "not exercised: ", clauses_that_are("vacuous"));
    decide("vacuous", "insufficient coverage in ", cases_that_are(by_case ? "vacuous" : "failed"));
    if (certificate_.word.empty()) {
      certificate_.word = "valid";
      certificate_.sentence = fmt::format("all {} claimed guarantees held in {}", clauses_that_are("valid").size(),
                                          counted(certificate_.runs(), "run", "runs"));
      if (canaries_ > 0)
        certificate_.sentence += "; " + counted(canaries_, "negative control", "negative controls") + " detected, as expected";
    }
    add_caveats();
    certificate_.honest = honest_number();
  }

  // What a reader of the verdict's line alone must not miss.
  void add_caveats() {
    std::string& sentence = certificate_.sentence;
    if (certificate_.simulated) sentence.insert(0, "in simulation, ");
    if (const size_t blocked = cases_that_are("blocked").size(); blocked > 0 && certificate_.word != "blocked")
      sentence += "; " + counted(blocked, "test case", "test cases") + " blocked";
    size_t failures = 0;
    for (const CertificateCell& cell : certificate_.cells)
      for (const CertificateCell* attempt : cell.attempts()) failures += attempt->word == "failed";
    if (failures > 0 && certificate_.word != "failed")
      sentence += "; the harness failed in " + counted(failures, "attempt", "attempts");
    if (!certificate_.untested_claims.empty())
      sentence += "; could not be tested here: " + listed(certificate_.untested_claims);
  }

  // With n runs and none invalid, a fault that shows in a share p of runs goes unseen with (1-p)^n.
  std::string honest_number() const {
    size_t bad = 0, runs = certificate_.runs();
    for (const CertificateCell& cell : certificate_.cells)
      bad += cell.canary_of.empty() && cell.word == "invalid";
    if (runs == 0) return "no run reached a verdict, so there is no confidence bound";
    const std::string of = std::to_string(bad) + " of " + std::to_string(runs) + " runs were invalid";
    if (bad > 0) return of;
    const double share = 1 - std::pow(0.05, 1.0 / static_cast<double>(runs));
    char percent[16];
    std::snprintf(percent, sizeof percent, "%.1f", share * 100);
    return of + ": a bug that appears in at least " + percent +
           "% of such runs would have been detected with 95% confidence";
  }

  const CertifyRequest& request_;
  const Suite& suite_;
  Certificate certificate_;
  int canaries_ = 0;
  std::vector<std::string> missed_;
};

}  // namespace

Certificate make_certificate(const CertifyRequest& request, const Suite& suite,
                             std::vector<CertificateCell> cells, CertificateRules rules) {
  return Maker(request, suite, std::move(cells), rules).make();
}

std::string design_table(const std::vector<Certificate>& certificates, int& wrong) {
  std::string head = "| design |", rule = "|---|", rows;
  for (const Clause& clause : all_clauses()) {
    head += " " + std::string(clause.id) + " |";
    rule += "---|";
  }
  for (const Certificate& certificate : certificates) {
    rows += "| " + certificate.target + " |";
    for (const CertificateClause& clause : certificate.clauses) {
      const bool differs = !clause.expected.empty() && clause.expected != clause.word;
      wrong += differs;
      rows += " " + (clause.expected.empty() ? "-" : clause.expected) + " / " + clause.word +
              (differs ? " **!**" : "") + (clause.check.empty() || clause.word == "valid" ? "" : " (" + clause.check + ")") + " |";
    }
    rows += "\n";
  }
  return "expected / actual (checker)\n" + head + "\n" + rule + "\n" + rows;
}

}  // namespace assay
