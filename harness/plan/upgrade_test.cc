#include "harness/plan/upgrade.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "nemesis/registry.h"
#include "results/temp_folder.h"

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
  EXPECT_EQ(plan->upgraded->daemons()->daemon(plan->layout, node)->argv, argv);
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

}  // namespace
}  // namespace assay
