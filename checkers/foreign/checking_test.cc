#include "checkers/foreign/checking.h"

#include <gtest/gtest.h>

#include "checkers/base/json_text.h"
#include "harness/suite/executing/executor.h"

namespace assay {
namespace {

TEST(CheckBudgets, GrowWithTheHistoryUnlessTheyAreGiven) {
  EXPECT_EQ(CheckLimits{}.time_for(30'000), seconds(60));
  EXPECT_EQ(CheckLimits{}.time_for(3'600'000), seconds(3600));
  EXPECT_EQ((CheckLimits{.time = seconds(5), .time_grows = false}.time_for(3'600'000)), seconds(5));
}

TEST(CheckBudgets, OfARecheckExceedThatOfTheRun) {
  RunAttempt attempt;
  EXPECT_EQ(recheck_budget(attempt), seconds(600));
  attempt.printed = *parse_json(R"({"operations": {"ok": 3000000, "fail": 600000}})", "");
  EXPECT_EQ(recheck_budget(attempt), seconds(7200));
}

}  // namespace
}  // namespace assay
