#include "harness/suite/compare/plan_comparison.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/plan/plan.h"

namespace assay::plan_comparison_test {
namespace {

Result<ComparisonPlan> planned(const CompareOptions& options) {
  const auto contenders = find_contenders(options);
  if (!contenders) return contenders.error();
  return plan_comparison(*contenders);
}

TEST(ComparisonPlanning, InterleavesTargetsOnEqualSeedsAndRotatesTheirOrder) {
  const auto plan = planned(
      {.targets = {"raft", "new=raft"}, .settings = {"new.heartbeat-ms=20"}, .repetitions = 2});
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  ASSERT_EQ(plan->runs.size(), 16U);
  for (size_t i = 0; i < 16; ++i) {
    const ComparisonPlan::Run& run = plan->runs[i];
    const TestSpec& spec = run.test_case.spec;
    EXPECT_EQ(run.contender, (i + i / 8) % 2);
    EXPECT_EQ(spec.seed, plan->runs[i ^ 1].test_case.spec.seed);
    EXPECT_NE(spec.seed, plan->runs[i ^ 8].test_case.spec.seed);
    EXPECT_EQ(spec.set.count("raft.heartbeat-ms"), run.contender);
    EXPECT_EQ(make_plan(spec)->concurrency, 64);
  }
}

TEST(ComparisonPlanning, NoSettingVariesWithTheSeed) {
  const auto plan = planned({.targets = {"etcd", "redis"}, .settings = {"etcd.heartbeat-ms=30"}});
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  ASSERT_FALSE(plan->runs.empty());
  for (const ComparisonPlan::Run& run : plan->runs)
    EXPECT_THAT(make_plan(run.test_case.spec)->target->drawn(), testing::IsEmpty());
  EXPECT_EQ(plan->runs.front().test_case.spec.set.at("etcd.heartbeat-ms"), "30");
}

TEST(ComparisonPlanning, SaysWhichFaultATargetCannotTake) {
  const auto plan = planned(
      {.targets = {"raft", "memory"}, .run_options = {{"nemesis", "pause"}}, .repetitions = 1});
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_EQ(plan->runs.size(), 3U);
  EXPECT_THAT(plan->skipped[0], testing::IsEmpty());
  EXPECT_THAT(plan->skipped[1], testing::ElementsAre(testing::StartsWith("pause: ")));
}

TEST(ComparisonPlanning, RefusesBadInput) {
  const std::vector<std::string> two = {"raft", "raft"};
  const CompareOptions cases[] = {{.targets = {"raft"}},
                                  {.targets = {"raft", "nothing"}},
                                  {.targets = {"a=raft", "a=raft"}},
                                  {.targets = two, .settings = {"etcd.token=x"}},
                                  {.targets = two, .settings = {"raft-2.nothing=1"}},
                                  {.targets = two, .requirements = {"write-gap<1s@kil"}},
                                  {.targets = two, .run_options = {{"nemesis", "kil"}}}};
  for (const CompareOptions& options : cases) {
    const auto plan = planned(options);
    ASSERT_FALSE(plan.ok()) << &options - cases;
    EXPECT_EQ(plan.error().fault, Fault::kInput) << plan.error().message;
  }
}

}  // namespace
}  // namespace assay::plan_comparison_test
