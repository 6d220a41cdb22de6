#include "harness/plan/draw.h"

#include <gtest/gtest.h>

#include <set>

#include "harness/plan/plan.h"
#include "harness/plan/roles.h"
#include "harness/testing/testing_redis.h"

namespace assay {
namespace {

TestSpec swarm_spec() {
  TestSpec spec;
  spec.target = "raft";
  spec.swarm = true;
  return spec;
}

TestSpec swarm_of(TestSpec spec, uint64_t seed) {
  spec.seed = seed;
  const auto plan = make_plan(spec);
  EXPECT_TRUE(plan.ok()) << plan.error().message;
  return plan ? plan->spec : spec;
}

std::string faults_of(const TestSpec& spec) {
  std::string text;
  for (const FaultSpec& fault : *spec.nemesis) text += fault.kind + " ";
  return text;
}

TEST(Swarm, SeedsDrawDifferentTestsAndOneSeedTheSame) {
  std::set<std::string> faults, kinds, specs;
  for (uint64_t seed = 0; seed < 200; ++seed) {
    const TestSpec drawn = swarm_of(swarm_spec(), seed);
    EXPECT_FALSE(drawn.swarm);
    EXPECT_FALSE(drawn.nemesis->empty());
    EXPECT_EQ(spec_to_value(drawn), spec_to_value(swarm_of(swarm_spec(), seed)));
    faults.insert(faults_of(drawn));
    for (const FaultSpec& fault : *drawn.nemesis) kinds.insert(fault.kind);
    specs.insert(spec_to_value(drawn).to_json());
  }
  EXPECT_GT(faults.size(), 40u);
  EXPECT_EQ(kinds, (std::set<std::string>{"partition", "pause", "kill", "delay", "reset", "crash-loop",
                                          "clock", "loss", "rate"}));
  EXPECT_GT(specs.size(), 190u);
}

TEST(Swarm, EveryValueOfEveryOptionIsDrawnAndFits) {
  const TargetInfo& raft = *find_target("raft");
  std::set<std::string> values;
  for (uint64_t seed = 0; seed < 300; ++seed) {
    TestSpec spec = swarm_spec();
    spec.seed = seed;
    const auto plan = make_plan(spec);
    ASSERT_TRUE(plan.ok()) << plan.error().message;
    for (const auto& [option, value] : plan->spec.set) values.insert(option + "=" + value);
  }
  size_t known = 0;
  for (const SettingInfo& option : raft.options) {
    for (const std::string& value : option.swarm) {
      EXPECT_TRUE(values.contains("raft." + option.name + "=" + value)) << option.name << value;
      ++known;
    }
  }
  EXPECT_GT(known, 10u);
}

TEST(Stress, EveryDeclaredValueIsPickedAndAccepted) {
  for (const char* target : {"etcd", "redis", "raft"}) {
    std::set<std::pair<std::string, std::string>> picked;
    for (uint64_t seed = 0; seed < 60; ++seed) {
      TestSpec spec;
      spec.target = target;
      if (spec.target == "redis") spec.set = redis_stand_ins();
      spec.stress = true;
      spec.seed = seed;
      const auto plan = make_plan(spec);
      ASSERT_TRUE(plan.ok()) << plan.error().message;
      picked.insert(plan->settings.begin(), plan->settings.end());
    }
    for (const SettingInfo& option : find_target(target)->options)
      for (const std::string& value : option.stress)
        EXPECT_TRUE(picked.contains({option.name, value})) << option.name << "=" << value;
  }
}

TEST(Stress, KeepsTheUsersSettings) {
  TestSpec spec;
  spec.set["redis.aof-rewrite-bytes"] = "77";
  spec.stress = true;
  const TestSpec stressed = with_role_settings(spec, 1, *find_target("redis"));
  EXPECT_EQ(stressed.set.at("redis.aof-rewrite-bytes"), "77");
  EXPECT_EQ(stressed.set.at("redis.backlog-bytes"), "16384");
}

TEST(Swarm, WhatTheUserSaidIsKept) {
  TestSpec spec = swarm_spec();
  spec.nemesis = std::vector<FaultSpec>{FaultSpec{"kill", {"leader"}}};
  spec.fault_duration = seconds(7);
  spec.set["raft.snapshot-entries"] = "77";
  for (uint64_t seed = 0; seed < 20; ++seed) {
    const TestSpec drawn = swarm_of(spec, seed);
    EXPECT_EQ(faults_of(drawn), "kill ");
    EXPECT_EQ(drawn.nemesis->front().shapes, std::vector<std::string>{"leader"});
    EXPECT_EQ(drawn.fault_duration, seconds(7));
    EXPECT_EQ(drawn.set.at("raft.snapshot-entries"), "77");
  }
}

TEST(Swarm, WhatIsNamedIsWhatIsDrawnFrom) {
  TestSpec spec = swarm_spec();
  spec.nemesis = {{"power-loss", {}}, {"freeze", {}}, {"kill", {}}};
  std::set<std::string> drawn;
  for (uint64_t seed = 0; seed < 100; ++seed)
    for (const TestSpec one = swarm_of(spec, seed); const FaultSpec& fault : *one.nemesis) drawn.insert(fault.kind);
  EXPECT_EQ(drawn, (std::set<std::string>{"power-loss", "freeze", "kill"}));
}

// Where there are no links between nodes, the seeds that draw them play the rest.
TEST(Swarm, AFaultThatIsNotDrawnTakesItsSettingsWithIt) {
  TestSpec spec = swarm_spec();
  spec.set["delay.by"] = "100ms";
  for (uint64_t seed = 0; seed < 20; ++seed) {
    spec.seed = seed;
    const auto plan = make_plan(spec);
    ASSERT_TRUE(plan.ok()) << plan.error().message;
    EXPECT_EQ(plan->spec.set.contains("delay.by"), faults_of(plan->spec).find("delay") != std::string::npos);
  }
}

TEST(Swarm, WhatIsNotPossibleHereIsLeftOut) {
  for (uint64_t seed = 0; seed < 30; ++seed) {
    TestSpec spec = swarm_spec();
    spec.seed = seed;
    spec.net = NetMode::kHost;
    const auto plan = make_plan(spec);
    ASSERT_TRUE(plan.ok()) << plan.error().message;
    for (const PlannedFault& fault : plan->faults) EXPECT_NE(fault.nemesis->kind(), "partition");
  }
}

}  // namespace
}  // namespace assay
