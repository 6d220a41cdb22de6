#include "checkers/foreign/checking.h"

#include <gtest/gtest.h>

namespace assay {
namespace {

TEST(CheckBudgets, GrowWithTheHistoryUnlessTheyAreGiven) {
  EXPECT_EQ(CheckLimits{}.time_for(30'000), seconds(60));
  EXPECT_EQ(CheckLimits{}.time_for(3'600'000), seconds(3600));
  EXPECT_EQ((CheckLimits{.time = seconds(5), .time_grows = false}.time_for(3'600'000)), seconds(5));
}

}  // namespace
}  // namespace assay
