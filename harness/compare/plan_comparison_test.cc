#include "harness/compare/plan_comparison.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "harness/plan/plan.h"
#include "harness/testing/testing_redis.h"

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
  ASSERT_EQ(plan->runs.size(), 20U);
  for (size_t i = 0; i < 20; ++i) {
    const ComparisonPlan::Run& run = plan->runs[i];
    const TestSpec& spec = run.test_case.spec;
    EXPECT_EQ(run.contender, (i + i / 10) % 2);
    EXPECT_EQ(spec.seed, plan->runs[i ^ 1].test_case.spec.seed);
    EXPECT_NE(spec.seed, plan->runs[(i + 10) % 20].test_case.spec.seed);
    EXPECT_EQ(spec.set.count("raft.heartbeat-ms"), run.contender);
    EXPECT_EQ(make_plan(spec)->concurrency, 64);
  }
}

TEST(ComparisonPlanning, NoSettingVariesWithTheSeed) {
  const auto plan = planned(
      {.targets = {"etcd", "redis"}, .settings = with_redis_stand_ins({"etcd.heartbeat-ms=30"})});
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

TEST(ComparisonPlanning, OneTuningGivesAllTheSameElectionsAndAllLosePower) {
  const auto plan = planned({.targets = {"raft", "etcd", "redis"},
                             .settings = with_redis_stand_ins({}),
                             .run_options = {{"roles", "slow-elections"}}});
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  for (const ComparisonPlan::Run& run : plan->runs) {
    if (run.contender == 2) continue;  // Redis claims none
    EXPECT_EQ(make_plan(run.test_case.spec)->target->claims().election_timeout_min, seconds(1))
        << run.test_case.id;
  }
  EXPECT_EQ(std::ranges::count(plan->runs, "power-loss", &ComparisonPlan::Run::scenario), 3);
  const auto curve = plan_curve(*plan, *curve_rates({.rates = "50%"}), {24'680, 0, 101}).runs;
  ASSERT_EQ(curve.size(), 2U);
  EXPECT_EQ(curve[0].test_case.spec.rate, 12'000);
}

// Of 1,000 comparisons with the default repetitions. The noise is a run's standard deviation.
std::map<Fulfilment, int> outcomes_of_gate(double ratio, double noise) {
  Rng rng(1);
  const auto draw = [&](double mean) {
    double normal = -6;
    for (int i = 0; i < 12; ++i) normal += rng.below(10'001) / 1e4;
    return Measurement{mean * (1 + noise * normal)};
  };
  const Requirement gate = *parse_requirement("throughput>0.9x");
  const int first = load_profile("compare")->rounds.value_or(1),
            last = CompareOptions{}.repetitions_max;
  std::map<Fulfilment, int> outcomes;
  for (int i = 0; i < 1000; ++i) {
    Samples before, after;
    for (int n = 0;
         n < first || (n < last && check_ratio(gate, before, after).needs_more_samples()); ++n) {
      before.push_back(draw(1000));
      after.push_back(draw(1000 * ratio));
    }
    ++outcomes[check_ratio(gate, before, after).fulfilment()];
  }
  for (const auto& [outcome, count] : outcomes)
    fmt::print("{}x, noise {}: {} {}\n", ratio, noise, count, to_string(outcome));
  return outcomes;
}

TEST(ComparisonGate, NoiseNeitherPassesALossNorFailsAnEqual) {
  for (const double noise : {0.05, 0.1, 0.2}) {
    auto loss = outcomes_of_gate(0.8, noise);
    EXPECT_LE(loss[Fulfilment::kMet] + loss[Fulfilment::kNotProven], 50) << noise;
    EXPECT_LE(outcomes_of_gate(1, noise)[Fulfilment::kMissed], 10) << noise;
  }
}

TEST(ComparisonPlanning, RefusesBadInput) {
  for (const char* rates : {"", "0", "1,,2", "900%", "max"}) {
    EXPECT_FALSE(curve_rates({.rates = rates}).ok()) << rates;
  }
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
