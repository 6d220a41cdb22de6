#include "harness/conclude.h"

#include <gtest/gtest.h>

#include "checkers/cluster/harness_failure.h"

namespace assay {
namespace {

TEST(HarnessFailure, AnOutageStandsIfItPrecededTheLossOfAHost) {
  Verdict outage{.name = "gap", .progress = Progress::kBlocked}, checker;
  outage.anomalies = {{.begin = seconds(1), .end = seconds(5)}};
  checker.add(outage);
  EXPECT_TRUE(is_proven_before(checker, seconds(6)));
  EXPECT_FALSE(is_proven_before(checker, seconds(4)));
}

TEST(HarnessFailure, KeepsAViolationOfAnyCheckerAndNothingElse) {
  for (const Checker* checker : all_checkers()) {
    Judged judged{.failure = "agent lost"};
    judged.verdict.add({.name = "passed"});
    judged.verdict.add({.name = "stalled", .progress = Progress::kBlocked});
    EXPECT_EQ(proven_despite_failure(judged, {}).word(), Word::kUnknown);

    judged.verdict.add({.name = std::string(checker->name()), .safety = Safety::kInvalid});
    const Verdict verdict = proven_despite_failure(judged, {});
    EXPECT_EQ(verdict.word(), Word::kInvalid);
    ASSERT_EQ(verdict.children.size(), 1U);
    EXPECT_EQ(verdict.children[0].name, checker->name());
  }
}

TEST(HarnessFailure, KeepsAFailFastProofWhoseHistoryWasLost) {
  Recorded recorded;
  recorded.proof.emplace().checker = "update-chain";
  const Verdict verdict = proven_despite_failure({.failure = "disk full"}, recorded);
  EXPECT_EQ(verdict.word(), Word::kInvalid);
  EXPECT_EQ(verdict.worst()->name, "update-chain");
}

}  // namespace
}  // namespace assay
