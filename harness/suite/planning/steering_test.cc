#include "harness/suite/planning/steering.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace assay::steering_test {
namespace {

std::vector<std::string> postponed(const Steering& steering, const std::string& faults) {
  TestSpec spec, stored;
  EXPECT_TRUE(set_option(spec, "nemesis", faults).ok());
  steering.aim(spec, 0, nullptr);
  EXPECT_TRUE(parse_spec(spec_to_value(spec).to_json(), "spec", stored).ok());
  return stored.covered;
}

TEST(Steering, OnlyRunsWithCrashPointsLearnWhichAreCovered) {
  Steering steering({.coverage = {{"crash points", {{"a", 2}, {"b", 0}, {"c", 0}}}}});
  CertificateCell record;
  record.spaces["crash points"] = {{"c", 1}};
  steering.learn(record);
  EXPECT_THAT(postponed(steering, "kill,power-loss-point"), testing::ElementsAre("a", "c"));
  EXPECT_THAT(postponed(steering, "kill"), testing::IsEmpty());
}

}  // namespace
}  // namespace assay::steering_test
