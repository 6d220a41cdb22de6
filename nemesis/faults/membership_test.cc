#include <gtest/gtest.h>

#include "checkers/history/vocabulary.h"
#include "nemesis/registry.h"
#include "nemesis/testing_cluster.h"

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

}  // namespace
}  // namespace assay
