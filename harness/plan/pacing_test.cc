#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/plan/plan.h"

namespace assay {
namespace {

Result<Plan> plan_from_json(const std::string& json) {
  TestSpec spec;
  if (auto read = parse_spec(json, "spec", spec); !read) return read.error();
  return make_plan(spec);
}

TEST(Pacing, IsByObservationUnlessTimingIsGivenAlsoInARerun) {
  const auto paced = plan_from_json("{}");
  EXPECT_TRUE(paced->pacing);
  EXPECT_TRUE(plan_from_json(spec_to_value(paced->spec).to_json())->pacing);
  EXPECT_FALSE(plan_from_json(R"({"fault_duration":"1s"})")->pacing);
  EXPECT_FALSE(plan_from_json(R"({"nemesis_interval":"1s"})")->pacing);
}

TEST(Pacing, SequencesLeaveFaultsAloneWhoseVictimsTheUserChose) {
  EXPECT_THAT(plan_from_json(R"({"nemesis":"kill"})")->header()["sequences"].to_json(),
              testing::HasSubstr("cluster-restart"));
  EXPECT_EQ(plan_from_json(R"({"nemesis":"kill:one"})")->header()["sequences"].to_json(), "[]");
}

TEST(Pacing, NamesASequenceThatCannotRunAndRefusesAnUnknownOne) {
  EXPECT_THAT(plan_from_json(R"({"nemesis":"pause","sequences":"cluster-restart"})")->not_tested,
              testing::Contains("the scenario cluster-restart: it needs kill or power-loss"));
  EXPECT_THAT(plan_from_json(R"({"sequences":"reboot"})").error().message,
              testing::EndsWith("found \"reboot\""));
}

}  // namespace
}  // namespace assay
