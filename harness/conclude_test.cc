#include "harness/conclude.h"

#include <gtest/gtest.h>

namespace assay {
namespace {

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
