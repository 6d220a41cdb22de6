#include "harness/suite/profile.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace assay {
namespace {

TEST(Profile, CasesOverrideTheDefaultsAndMergeSettings) {
  const auto profile = parse_profile(R"({"jobs_per_core": 1.5, "time_budget": "2m",
      "cases": [{"name": "a", "rate": 7, "set": {"raft.b": 2}}, {"name": "b"}],
      "defaults": {"rate": 5, "set": {"raft.a": 1}}})",
                                     "dir/mine.json");
  ASSERT_TRUE(profile.ok()) << profile.error().message;
  EXPECT_EQ(profile->name, "mine.json");
  EXPECT_EQ(profile->jobs_per_core, 1.5);
  EXPECT_EQ(profile->time_budget, seconds(120));
  EXPECT_EQ(profile->cases.at(0).spec.rate, 7);
  EXPECT_EQ(profile->cases.at(0).spec.set.size(), 2u);
  EXPECT_EQ(profile->cases.at(1).spec.rate, 5);
}

TEST(Profile, MistakesAreReportedWithTheirLine) {
  const std::pair<std::string, const char*> mistakes[] = {
      {R"({"name": "a"}])", "a unique name"},
      {R"({"name": "../b"}])", "a unique name"},
      {R"({"name": "b", "nodes": 0}])", "from 1 to 64"},
      {R"({"name": "b", "colour": 1}])", "colour"},
      {R"({"name": "b", "seed": 1}])", "which the suite sets"},
      {R"({"name": "b", "workload": "regster"}])", "regster"},
      {R"({"name": "b", "fallback": "regster"}])", "regster"},
      {R"({"name": "b"}], "time_budget": "soon")", "soon"},
      {R"({"name": "b"}], "jobs_per_core": 0)", "above 0"},
      {R"({"name": "b"}], "negative_controls": [{"name": "c", "target": "raft", "clause": "H9"}])",
       "H9"}};
  for (const auto& [rest, message] : mistakes) {
    const auto profile = parse_profile("{\"cases\": [{\"name\": \"a\"},\n" + rest + "}", "p.json");
    ASSERT_FALSE(profile.ok()) << rest;
    EXPECT_EQ(profile.error().fault, Fault::kInput);
    EXPECT_THAT(profile.error().message, ::testing::StartsWith("p.json:2:"));
    EXPECT_THAT(profile.error().message, ::testing::HasSubstr(message));
  }
}

}  // namespace
}  // namespace assay
