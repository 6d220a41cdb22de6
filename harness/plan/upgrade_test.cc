#include "harness/plan/upgrade.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/plan/spec.h"
#include "nemesis/registry.h"
#include "results/testing/temp_folder.h"

namespace assay {
namespace {

Result<Plan> plan_with_fault(const std::string& fault, std::map<std::string, std::string> settings,
                             int nodes = 3) {
  TestSpec spec;
  spec.target = "etcd";
  spec.nodes = nodes;
  spec.nemesis = std::vector<FaultSpec>{{fault}};
  spec.set = std::move(settings);
  spec.set["etcd.program"] = "/bin/true";
  return make_plan(spec);
}

std::string refusal_of(const Result<Plan>& plan) { return plan ? "" : plan.error().message; }

TEST(PlanUpgrade, TheNewVersionDiffersOnlyInWhatWasSetAndBothAreRecorded) {
  const auto plan = plan_with_fault("upgrade", {{"upgrade.program", "/bin/false"}});
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  const NodeInfo& node = plan->layout.nodes[0];
  auto argv = plan->target->daemons()->daemon(plan->layout, node)->argv;
  std::ranges::replace(argv, std::string("/bin/true"), std::string("/bin/false"));
  EXPECT_EQ(plan->upgrades.at(0).target->daemons()->daemon(plan->layout, node)->argv, argv);
  EXPECT_THAT(binaries_of(*plan), testing::ElementsAre("/bin/true", "/bin/false"));
}

TEST(PlanUpgrade, AnUpgradeThatChangesNothingOrCannotStartIsRefused) {
  using testing::HasSubstr;
  EXPECT_THAT(refusal_of(plan_with_fault("upgrade", {})), HasSubstr("--set upgrade."));
  EXPECT_THAT(refusal_of(plan_with_fault("upgrade", {{"upgrade.program", "/bin/true"}})),
              HasSubstr("expected a value that changes"));
  EXPECT_THAT(refusal_of(plan_with_fault("upgrade", {{"upgrade.program", "/nonexistent"}})),
              HasSubstr("cannot run /nonexistent"));
  EXPECT_THAT(refusal_of(plan_with_fault("upgrade", {{"upgrade.binary", "x"}})),
              HasSubstr("upgrade.program"));
  EXPECT_THAT(refusal_of(plan_with_fault("kill", {{"upgrade.program", "/bin/false"}})),
              HasSubstr("has no effect"));
  EXPECT_THAT(refusal_of(plan_with_fault("membership", {}, 2)), HasSubstr("three nodes"));
}

TEST(PlanUpgrade, ACustomFaultKeepsANameThatIsNowBuiltIn) {
  const TempFolder folder;
  TestSpec spec;
  spec.target = folder.path() + "/store.json";
  std::ofstream(spec.target) << R"({"name": "s", "start": ["true"], "client": ["true"],
      "claims": {"read": "stale"}, "faults": {"upgrade": {"begin": ["b"], "verify": ["v"]}}})";
  spec.nemesis = std::vector<FaultSpec>{{"upgrade"}};
  const auto plan = make_plan(spec);
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_NE(plan->faults.at(0).nemesis, &upgrade_nemesis());
}

class PlanWithGroups : public testing::Test {
 protected:
  void SetUp() override {
    std::ofstream(folder_.path() + "/store.json")
        << R"({"name": "s", "start": ["true", "{option:v}"], "client": ["true"],
      "claims": {"read": "stale"}, "options": {"v": {"default": "1"}}, "upgrade_order": ["router"],
      "groups": {"config": {"nodes": 1, "start": ["true"]},
                 "shard": {"nodes": 3, "shards": 2, "membership": {"list": ["l"], "remove": ["{member:{node}}"]}},
                 "router": {"nodes": 1, "type": "stateless", "clients": true}}})";
    // The description is found beside the spec.
    std::ofstream(folder_.path() + "/spec.json")
        << R"({"target": "store.json", "set": {"upgrade.v": "2"},
      "nemesis": "upgrade,membership,partition", "all_partitions": true})";
    ASSERT_TRUE(read_spec(folder_.path() + "/spec.json", spec_).ok());
  }

  const TempFolder folder_;
  TestSpec spec_;
};

TEST_F(PlanWithGroups, EachFaultGetsItsGroups) {
  const auto plan = make_plan(spec_);
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_THAT(plan->faults.at(0).reach.groups, testing::ElementsAre("router", "shard1", "shard2"));
  EXPECT_EQ(plan->header().int_or("nodes_to_upgrade", 0), 7);
  EXPECT_THAT(plan->faults.at(1).reach.groups, testing::ElementsAre("shard1", "shard2"));
  EXPECT_THAT(
      plan->header()["partitions"].as_array(),
      testing::IsSupersetOf({Value("shard1, 3 nodes, 1|2"), Value("shard2, 3 nodes, 1|2")}));
}

TEST_F(PlanWithGroups, AShapeCannotNameAnotherGroup) {
  spec_.nemesis = std::vector<FaultSpec>{{"membership", {"config.remove"}}};
  EXPECT_THAT(refusal_of(make_plan(spec_)), testing::HasSubstr("(shard, shard1, shard2)"));
  spec_.nemesis = std::vector<FaultSpec>{{"upgrade", {"shard.one"}}};
  EXPECT_THAT(refusal_of(make_plan(spec_)), testing::HasSubstr("upgrade_order"));
}

}  // namespace
}  // namespace assay
