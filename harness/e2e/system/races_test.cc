#include <gtest/gtest.h>

#include "harness/e2e/system/testing_races.h"

namespace assay::e2e {
namespace {

TEST(Races, ARarerOrLessMeasuredOneGetsMoreRuns) {
  EXPECT_EQ((RaceRate{5, 5}.runs_needed()), 5);
  EXPECT_EQ((RaceRate{1, 1}.runs_needed()), 9);
  EXPECT_EQ((RaceRate{1, 2}.runs_needed()), 14);
}

TEST(Races, OnlyAMissIsRepeated) {
  for (const int code : {1, 2, 3, 254, 255}) {
    const auto third = [&](const std::string& seed) { return Ended{seed == "3" ? code : 0, seed}; };
    EXPECT_EQ(run_until_race({5, 5}, third).out, "3") << code;
  }
  EXPECT_EQ(run_until_race({5, 5},
                           [](const std::string& seed) {
                             return Ended{0, seed};
                           })
                .out,
            "5");
}

}  // namespace
}  // namespace assay::e2e
