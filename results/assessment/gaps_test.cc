#include "results/assessment/gaps.h"

#include <gmock/gmock.h>

namespace assay {
namespace {

TEST(Gaps, ARetryDoesNotHideAFailedAction) {
  std::vector<RunEvidence> attempts(2);
  attempts[0].set_aside = SetAside::kRetried;
  attempts[0].unchecked = {{FactKind::kHash, "no hash"}, {FactKind::kAction, "no join"}};
  EXPECT_THAT(gaps_of_runs(attempts), testing::ElementsAre(testing::EndsWith("no join")));
  EXPECT_EQ(unchecked_caveat(attempts), "; not checked: 1 failed action");
}

}  // namespace
}  // namespace assay
