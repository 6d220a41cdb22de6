#include <gtest/gtest.h>

#include "checkers/history/vocabulary.h"
#include "nemesis/registry.h"
#include "nemesis/testing/testing_cluster.h"

namespace assay {
namespace {

class MembershipShapes : public testing::Test {
 protected:
  // The recorded members. No shape heals.
  Value::Array members_after(const char* shape = nullptr) {
    Op op{.f = stop_of(kMembershipFault)};
    if (shape != nullptr)
      op = {.f = start_of(kMembershipFault), .value = Value::object({{Symbol("shape"), shape}})};
    Value members;
    run_->invoke(op, [&](const Op& done) { members = done.value["members"]; });
    while (!FakeCluster::due().empty())
      for (const auto& start : std::exchange(FakeCluster::due(), {})) start();
    return members.is_array() ? members.as_array() : Value::Array();
  }

  FakeCluster cluster_{5};
  std::unique_ptr<NemesisRun> run_ = membership_nemesis().start(cluster_, NemesisOptions(Rng(1)));
};

TEST_F(MembershipShapes, FiveShrinkToThreeAndSparesReplaceTwoOfThem) {
  const Value::Array first = members_after("shrink");
  EXPECT_EQ(first.size(), 3U);
  Value::Array last;
  for (int swaps = 0; swaps < 2; ++swaps) {
    EXPECT_EQ(members_after("add").size(), 4U);
    last = members_after("remove");
  }
  EXPECT_EQ(std::ranges::count_if(
                last, [&](const Value& node) { return std::ranges::count(first, node) > 0; }),
            1);
  EXPECT_EQ(members_after().size(), 5U);
  EXPECT_TRUE(cluster_.down.empty());
}

TEST_F(MembershipShapes, NoMoreNodesLeaveThanTheTargetAllows) {
  cluster_.members_out_max = 1;
  EXPECT_EQ(members_after("shrink").size(), 4U);
}

TEST_F(MembershipShapes, AfterAnUnconfirmedChangeOnlyTheHealActs) {
  cluster_.powerless = true;
  EXPECT_TRUE(members_after("shrink").empty());
  cluster_.powerless = false;
  EXPECT_TRUE(members_after("remove").empty());
  EXPECT_EQ(cluster_.down.size(), 1U);
  EXPECT_EQ(members_after().size(), 5U);
}

TEST_F(MembershipShapes, TwoVotersAlwaysStay) {
  cluster_.non_voters = {2, 3, 4};
  cluster_.leader_ = 0;
  for (const char* shape : {"shrink", "shrink", "remove-leader", "replace-leader"}) {
    members_after(shape);
    EXPECT_TRUE(!cluster_.down.empty() && cluster_.runs(0) && cluster_.runs(1)) << shape;
    members_after();
  }
}

class ChangesInGroups : public MembershipShapes {
 protected:
  FakeCluster grouped_{
      8, {{"a", "a", 0, 3}, {"b", "b", 3, 3}, {"r", "r", 6, 2, GroupType::kStateless}}};
  NemesisOptions options_{Rng(1)};
};

TEST_F(ChangesInGroups, AChangeStaysInItsGroupAndRecordsTheWholeCluster) {
  options_.reach.groups = {"b"};
  run_ = membership_nemesis().start(grouped_, options_);
  grouped_.leader_ = 4;
  for (const char* shape : {"remove-leader", "b.remove-leader"}) {
    EXPECT_EQ(members_after(shape).size(), 7U);
    EXPECT_EQ(grouped_.down, std::set{4});
    EXPECT_EQ(members_after().size(), 8U);
  }
}

TEST_F(ChangesInGroups, AnUpgradeFinishesOneGroupBeforeTheNext) {
  options_.reach = upgrade_nemesis().reach();
  options_.reach.groups = {"r", "b"};
  run_ = upgrade_nemesis().start(grouped_, options_);
  std::string order;
  for (int faults = 0; faults < 64 && !run_->pattern().is_complete(); ++faults) {
    EXPECT_FALSE(run_->pattern().is_complete());
    run_->invoke({.f = start_of(kUpgradeFault)}, [](const Op&) {});
    order += grouped_.topology()[grouped_.topology().group_of(*grouped_.down.begin())].name;
    run_->invoke({.f = stop_of(kUpgradeFault)}, [](const Op&) {});
    for (const auto& start : std::exchange(FakeCluster::due(), {})) start();
  }
  EXPECT_EQ(order, "rrbbb");
  EXPECT_TRUE(run_->pattern().is_complete());
}

}  // namespace
}  // namespace assay
