#include "results/assessment/failures.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/witness/anomalies.h"
#include "results/stored/evidence_json.h"
#include "results/testing/testing_evidence.h"

namespace assay::failures_test {
namespace {

using testing::ElementsAre;
using namespace testing_evidence;

// The faults of passing() begin at one second.
Verdict seen(const std::string& check, std::string_view variant = "", Nanos time = seconds(5)) {
  return violation(check, {.variant = std::string(variant), .begin = time, .end = time});
}

const Verdict kLost = seen("durable");
const Verdict kStale = seen("linearizable", anomaly_variant::kRead);
const Verdict kHashes = seen("member-agreement/chains");

// A run for each list of checks.
std::vector<Failure> failures_of(const std::vector<std::vector<Verdict>>& runs,
                                 const KnownFailures& known = {}) {
  std::vector<RunEvidence> all;
  for (const std::vector<Verdict>& checks : runs) {
    all.push_back(passing("case " + std::to_string(all.size())));
    all.back().findings = findings_of(run_with(checks));
  }
  return group_failures(all, known);
}

std::vector<Harm> harms_of(const std::vector<std::vector<Verdict>>& runs) {
  std::vector<Harm> harms;
  for (const Failure& failure : failures_of(runs)) harms.push_back(failure.symptoms[0].harm);
  return harms;
}

TEST(Failures, SymptomsThatComeTogetherAreOneAndKeepTheirFingerprints) {
  const auto failures = failures_of(
      {{kLost, kStale}, {kLost, seen("watch/atomic")}, {kStale}, {kLost, seen("isolation/G0")}});
  ASSERT_EQ(failures.size(), 1);
  EXPECT_EQ(failures[0].symptoms[0].title(), "an acknowledged write was lost");
  EXPECT_EQ(failures[0].runs.size(), 4);
  EXPECT_THAT(failures[0].fingerprints,
              ElementsAre("lost-write", "stale-read", "isolation/G0", "watch/atomic"));
}

TEST(Failures, AWrongValueIsABetterExampleThanAnEarlierRevision) {
  const auto failures = failures_of(
      {{seen("revisions/header-revision", anomaly_variant::kRead, seconds(2))}, {kStale}});
  ASSERT_EQ(failures.size(), 1);
  EXPECT_EQ(failures[0].example.check, "linearizable");
}

TEST(Failures, ASymptomThatMostlyComesAloneIsAnotherFailure) {
  EXPECT_THAT(harms_of({{kLost, kStale}, {kStale}, {kStale}}),
              ElementsAre(Harm::kLostWrite, Harm::kStaleRead));
  EXPECT_THAT(harms_of({{kLost}, {kStale}}), ElementsAre(Harm::kLostWrite, Harm::kStaleRead));
}

TEST(Failures, WhatNeedsNoFaultIsNotExplainedByWhatFollowsOne) {
  const auto failures = failures_of({{kLost, seen("workload/ttl", "", milliseconds(1))}});
  ASSERT_EQ(failures.size(), 2);
  EXPECT_FALSE(failures[0].needs_no_fault);
  EXPECT_TRUE(failures[1].needs_no_fault);
}

TEST(Failures, NorByWhatNeededNoFaultOnlyInAnotherRun) {
  const Verdict early_loss = seen("durable", "", milliseconds(1));
  const Verdict early_expiry = seen("workload/ttl", "", milliseconds(1));
  EXPECT_THAT(harms_of({{kLost, early_expiry}, {early_loss}}),
              ElementsAre(Harm::kLostWrite, Harm::kWorkload));
  EXPECT_THAT(harms_of({{early_loss, early_expiry}}), ElementsAre(Harm::kLostWrite));
}

TEST(Failures, HashesJoinALostWriteOnlyIfTheyNeverDifferWithoutIt) {
  EXPECT_THAT(harms_of({{kHashes, kLost}}), ElementsAre(Harm::kLostWrite));
  EXPECT_THAT(harms_of({{kHashes, kLost}, {kHashes}}),
              ElementsAre(Harm::kLostWrite, Harm::kNodesDiffer));
}

TEST(Failures, ACrashABackupAndWrongDataStayApart) {
  EXPECT_THAT(harms_of({{kLost, seen("fill/restore", "backup/torn"), seen("node-exits", "code 1"),
                         violation("availability", {}, Word::kBlocked)},
                        {seen("fill/restore", "backup/outdated")}}),
              ElementsAre(Harm::kLostWrite, Harm::kRestore, Harm::kCrash));
}

TEST(Failures, AKnownFailureIsLeftOut) {
  const auto failures = failures_of({{kLost}, {kStale}}, {.entries = {{"lost-write", "ticket"}}});
  ASSERT_EQ(failures.size(), 1);
  EXPECT_THAT(failures[0].fingerprints, ElementsAre("stale-read"));
}

TEST(Symptoms, NameOnlyWhatTheEvidenceProvesUnderTheReleasedFingerprint) {
  const RunFinding stale = failing(seen("durable", anomaly_variant::kStaleCopy)).findings.at(0);
  EXPECT_EQ(symptom_of(stale).harm, Harm::kStaleRead);
  EXPECT_FALSE(stale.violates.contains(Guarantee::kCommitBeforeAck));
  const RunFinding list = failing(violation("durable", {.in_list = true})).findings.at(0);
  EXPECT_EQ(symptom_of(list).harm, Harm::kList);
  const RunEvidence cut_off = failing(violation("minority-silence/reads", {.in_list = true}));
  EXPECT_EQ(symptom_of(cut_off.findings.at(0)).harm, Harm::kStaleRead);
  EXPECT_EQ(list.fingerprint, "lost-write");
}

TEST(Symptoms, AreTheSameAfterAFindingWasStored) {
  RunEvidence run = passing();
  run.findings = findings_of(run_with(
      {kHashes, seen("fill/view", "index"), violation("durable", {.in_list = true}), kStale}));
  const RunEvidence read = read_json_as<RunEvidence>(PlainForm().write(run));
  ASSERT_EQ(read.findings.size(), 4);
  for (size_t i = 0; i < read.findings.size(); ++i)
    EXPECT_EQ(symptom_of(read.findings[i]).title(), symptom_of(run.findings[i]).title());
  EXPECT_EQ(symptom_of(read.findings.back()).part, "index");
}

}  // namespace
}  // namespace assay::failures_test
