#include "harness/run/leader_load.h"

#include <gtest/gtest.h>

#include <array>
#include <set>

#include "workloads/gen/combinators.h"

namespace assay {
namespace {

class LeaderLoadTest : public testing::Test {
 protected:
  // One request each 5 ms, answered at once. Returns how many went to each node.
  std::array<int, 3> send(int requests, const std::set<int>& leaders) {
    std::array<int, 3> sent{};
    for (int i = 0; i < requests; ++i, now_ += milliseconds(5)) {
      const Context context{now_, &workers_, 0, 6};
      const Next next = load_->next(context);
      if (next.kind != Next::Kind::kOp) continue;
      workers_.occupy(next.worker);
      load_->taken(context, next);
      workers_.release(next.worker, false);
      ++sent.at(next.worker % 3);
      load_->update(context, next.worker,
                    leaders.contains(next.worker % 3)
                        ? complete(next.op, OpType::kOk)
                        : complete(next.op, OpType::kFail, {Symbol("not-leader")}));
    }
    return sent;
  }

  Workers workers_{6, 0};
  Nanos now_;
  Gen load_ = following_the_leader({0, 1, 2, 0, 1, 2}, 3, gen::always({.f = f::read}));
};

TEST_F(LeaderLoadTest, NineTenthsFollowTheLeaderAndTheRestReachEveryOtherNode) {
  for (const int leader : {0, 2}) {
    const auto sent = send(2000, {leader});
    EXPECT_GE(sent.at(leader), 1700);
    EXPECT_GE(std::ranges::min(sent), 80);
  }
}

TEST_F(LeaderLoadTest, ADeposedLeaderKeepsItsShareUntilItRefuses) {
  send(500, {0});
  const auto sent = send(1000, {0, 1});
  EXPECT_GE(std::min(sent[0], sent[1]), 400);
}

TEST_F(LeaderLoadTest, WithoutALeaderEveryNodeIsAsked) {
  send(500, {0});
  EXPECT_GE(std::ranges::min(send(1000, {})), 300);
}

}  // namespace
}  // namespace assay
