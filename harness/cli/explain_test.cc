#include "harness/cli/explain.h"

#include <gmock/gmock.h>

#include <sstream>

#include "checkers/checker.h"
#include "nemesis/nemesis.h"
#include "nemesis/schedule/sequences.h"
#include "results/assessment/anomaly_kinds.h"
#include "results/assessment/obligations.h"

namespace assay {
namespace {

void expect_explained(std::string_view topic, std::string_view text) {
  EXPECT_THAT(explain_term(topic), testing::HasSubstr(std::string(text))) << topic;
}

TEST(Explain, KnowsTheTermsOfReportsAndCertificates) {
  std::istringstream terms(
      "valid, invalid, unknown, blocked, vacuous, failed, interrupted, not claimed, not run, not "
      "tested, skipped, safety, progress, history, operation, process, index, ok, fail, info, "
      "indeterminate, cas, conditional write, version token, revision, target, workload, node, "
      "fault, nemesis, seed, spec, checker, rerun, harness, driver, host stall, namespace sandbox, "
      "phase, quiet, faults, heal, recovery, final, installed, took effect, healed, required "
      "fault, custom fault, exited unexpectedly, healthy majority, violation, witness, "
      "linearization, linearizable, assumptions, weaker guarantees, conventions, remedies, "
      "exposure, sensitivity, injected anomalies, leader, follower, candidate, term, certificate, "
      "clause, contract, profile, shard, test case, attempt, negative control, detected, coverage, "
      "confidence bound, budget, evidence, what to try, longest linearizable prefix, stale read, "
      "future read, aborted read, non monotonic read, unwritten value, lost update, lost write, "
      "lost watch event, phantom watch event, spurious conflict, split brain, log divergence, "
      "replica divergence, fencing token, aba, chain hash, error mapping, intent, logical update, "
      "search states, threshold, failure, description, gap, situation, scenario, "
      "control run, planted error, self-check, goal, excuse, set aside, final audit, sweep, "
      "unchecked fact, failed call, crash point, segment, action, view, restore, fill, checklist, "
      "draw");
  for (std::string term; std::getline(terms >> std::ws, term, ',');)
    EXPECT_NE(explain_term(term), "") << term;
}

TEST(Explain, KnowsEveryCheckerClauseNemesisAndSequence) {
  for (const Checker* checker : all_checkers())
    expect_explained(checker->name(), checker->summary());
  for (const Nemesis* nemesis : all_nemeses())
    expect_explained(nemesis->kind(), nemesis->summary());
  for (const FaultSequence& sequence : all_sequences())
    expect_explained(sequence.name, sequence.summary);
  for (const GuaranteeInfo& info : all_guarantees()) {
    expect_explained(info.id, info.name);
    expect_explained(info.name, info.passage);
    for (const std::string& check : usual_checks(info.guarantee))
      expect_explained(check, "(checker)");
  }
}

TEST(Explain, KnowsEveryFingerprint) {
  for (const AnomalyKind& kind : anomaly_kinds())
    if (!kind.fingerprint.empty()) expect_explained(kind.fingerprint, kind.check);
  expect_explained("raft-invariant/single-vote", "(fingerprint)");
  for (const char* anomaly : {"G2-item", "g2-item", "isolation/G-single-item-realtime", "G1a"})
    expect_explained(anomaly, "write skew");
  expect_explained("gap_ms_max", "--recovery-time");
}

TEST(Explain, OldTermsLeadToTheirReplacements) {
  expect_explained("canary", "negative-control:");
  expect_explained("faults that bit", "took-effect:");
  expect_explained("cell", "test-case:");
  expect_explained("not asked for", "test-plan:");
  expect_explained("guarded_write", "conditional-write:");
}

TEST(Explain, IgnoresCasePunctuationAndPlurals) {
  expect_explained("Negative Controls", "negative-control:");
  expect_explained("detected, as expected", "detected:");
  expect_explained("v4", "V4: no lost updates");
  expect_explained("254", "exit-codes:");
}

TEST(Explain, GivesEveryMeaningOfAName) {
  expect_explained("power-loss", "(nemesis)");
  expect_explained("power-loss", "(experiment)");
}

TEST(Explain, UnknownTopicsAndPathsHaveNoMeaning) {
  for (const char* topic : {"", "-", "love", "latest", "./valid"})
    EXPECT_EQ(explain_term(topic), "") << topic;
}

TEST(Explain, KnowsTheMembersAndClaimsOfDescriptions) {
  for (const char* topic : {"claims.read", "stale", "failover", "ready"})
    EXPECT_NE(explain_term(topic).find("(in a description): "), std::string::npos) << topic;
}

}  // namespace
}  // namespace assay
