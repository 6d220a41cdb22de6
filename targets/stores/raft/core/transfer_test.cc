#include <gtest/gtest.h>

#include "targets/testing/raft_cluster.h"

namespace assay::raft {
namespace {

class LeadershipTransfer : public testing::Test {
 protected:
  LeadershipTransfer() { cluster_.elect(1); }

  // Starts a transfer to node 2.
  Message intercept_timeout_now() {
    EXPECT_TRUE(cluster_[1].transfer_leadership(NodeId{2}));
    cluster_.pump(1);
    return cluster_.take(MessageType::kTimeoutNow).at(0);
  }
  void expect_leader(int id, uint64_t term) {
    cluster_.settle();
    EXPECT_EQ(cluster_[id].role(), Role::kLeader);
    EXPECT_EQ(cluster_[id].term(), Term{term});
  }

  TestingCluster cluster_{5};
};

TEST_F(LeadershipTransfer, GoesOnlyFromTheLeaderToAnotherVoter) {
  EXPECT_FALSE(cluster_[2].transfer_leadership(NodeId{3}));
  EXPECT_FALSE(cluster_[1].transfer_leadership(NodeId{1}));
  EXPECT_FALSE(cluster_[1].transfer_leadership(NodeId{6}));
}

TEST_F(LeadershipTransfer, NeedsNoTimeoutAndIgnoresADuplicate) {
  const Message timeout_now = intercept_timeout_now();
  cluster_.deliver(timeout_now);
  cluster_.deliver(timeout_now);
  expect_leader(2, 2);
  cluster_.deliver(timeout_now);
  expect_leader(2, 2);
  EXPECT_EQ(cluster_[1].transferee(), kNobody);
}

TEST_F(LeadershipTransfer, CatchesTheTargetUpFirst) {
  cluster_.isolate(2);
  cluster_.propose(1, "a");
  cluster_.settle();
  cluster_.heal();
  ASSERT_TRUE(cluster_[1].transfer_leadership(NodeId{2}));
  cluster_.pump(1);
  EXPECT_TRUE(cluster_.take(MessageType::kTimeoutNow).empty());
  cluster_.run(6);
  expect_leader(2, 2);
  EXPECT_EQ(cluster_.member(2).applied.at(1), "a");
}

TEST_F(LeadershipTransfer, RepeatsALostMessage) {
  intercept_timeout_now();
  cluster_.run(2);
  expect_leader(2, 2);
}

TEST_F(LeadershipTransfer, IsGivenUpAfterAnElectionTimeoutAndALateMessageIsIgnored) {
  const Message late = intercept_timeout_now();
  cluster_.isolate(2);
  cluster_.run(9);
  EXPECT_TRUE(cluster_[1].transfer_leadership(NodeId{2}));
  EXPECT_FALSE(cluster_[1].propose(text("refused")).has_value());
  cluster_.run(1);
  cluster_.heal();
  cluster_.propose(1, "a");
  cluster_.settle();
  cluster_.deliver(late);
  expect_leader(1, 1);
}

TEST_F(LeadershipTransfer, ALateMessageCannotElectANodeThatLacksACommittedEntry) {
  const Message late = intercept_timeout_now();
  cluster_.isolate(2);
  cluster_.tick(1, 10);
  cluster_.propose(1, "a");
  cluster_.settle();
  cluster_.heal();
  cluster_.deliver(late);
  cluster_.settle();
  EXPECT_EQ(cluster_[2].marks().count(Mark::kElectionLost), 1U);
  cluster_.run(60);
  EXPECT_EQ(cluster_.member(2).applied.at(1), "a");
}

TEST_F(LeadershipTransfer, TheOldLeaderServesNoReadOnceItsSuccessorLeads) {
  cluster_.isolate(1);
  cluster_.deliver(intercept_timeout_now());
  expect_leader(2, 2);
  cluster_.heal();
  ASSERT_TRUE(cluster_[1].read_index(ReadId{7}));
  cluster_.settle();
  EXPECT_TRUE(cluster_.member(1).granted_reads.empty());
}

}  // namespace
}  // namespace assay::raft
