#include <gtest/gtest.h>

#include "checkers/base/json_text.h"
#include "harness/suite/executing/executor.h"

namespace assay {
namespace {

TEST(CheckBudgets, OfARecheckExceedThatOfTheRun) {
  RunAttempt attempt;
  EXPECT_EQ(recheck_budget(attempt), seconds(600));
  attempt.printed = *parse_json(R"({"operations": {"ok": 3000000, "fail": 600000}})", "");
  EXPECT_EQ(recheck_budget(attempt), seconds(7200));
}

}  // namespace
}  // namespace assay
