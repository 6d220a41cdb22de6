#include "targets/backends/cluster/member_changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "targets/api/learner_membership.h"
#include "targets/testing/scripted_cluster.h"

namespace assay {
namespace {

// A change reaches every member at once, except those in `lagging`.
class ScriptedMembership : public LearnerMembership {
 public:
  void list(const Contact& contact, Callback<MemberList> done) override {
    if (list_fails) return contact.loop.post([done] { done(environment_error("junk")); });
    const auto stale = lagging.find(contact.info.index);
    const MemberList seen{stale == lagging.end() ? members : stale->second,
                          hides_learners ? std::set<int>() : learners};
    contact.loop.at(contact.loop.now() + list_takes, [done, seen] { done(seen); });
  }
  bool is_observed() const override { return true; }
  Removal removal() const override { return way; }
  void remove(const Contact& contact, const NodeInfo& member, Callback<void> done) override {
    learners.erase(member.index);
    if (members.erase(member.index) > 0 && !learners.empty())
      members.insert(learners.extract(learners.begin()));
    answer(contact, (contact.info.index == member.index ? "leave " : "remove ") + member.name,
           done);
  }
  void add(const Contact& contact, const NodeInfo& member, Callback<void> done) override {
    if (lost_additions-- <= 0) (adds_learners ? learners : members).insert(member.index);
    answer(contact, "add " + member.name, done);
  }
  void promote(const Contact& contact, const NodeInfo& member, Callback<void> done) override {
    if (!caught_up) return contact.loop.post([done] { done(environment_error("not in sync")); });
    members.insert(learners.extract(member.index));
    answer(contact, "promote " + member.name, done);
  }
  Result<DaemonSpec> joining_daemon(const Layout& layout, const NodeInfo&) const override {
    EXPECT_TRUE(layout.joining);
    removed_at_joins.push_back(layout.removed);
    return DaemonSpec{.name = "d", .argv = {"join"}};
  }

  std::set<int> members{0, 1, 2}, learners;
  Nanos list_takes;
  Removal way = Removal::kByOthers;
  int lost_additions = 0;
  bool hides_learners = false;
  bool list_fails = false;
  std::map<int, std::set<int>> lagging;
  mutable std::vector<std::set<int>> removed_at_joins;
  bool loses_answers = false;
  bool adds_learners = false;
  bool caught_up = false;
  std::vector<std::string> requests;

 private:
  void answer(const Contact& contact, std::string request, const Callback<void>& done) {
    requests.push_back(std::move(request));
    contact.loop.post(
        [this, done] { loses_answers ? done(environment_error("timeout")) : done({}); });
  }
};

class MemberChangesTest : public testing::Test {
 protected:
  Effect await(const std::function<void(Callback<Effect>)>& change) {
    Result<Effect> seen = environment_error("no answer");
    change([&](Result<Effect> effect) { seen = std::move(effect); });
    it_.run_for(seconds(100));
    EXPECT_TRUE(seen.ok()) << seen.error().message;
    return seen ? *seen : Effect{};
  }
  Effect outcome(void (NodeCluster::*change)(int, Nanos, Callback<Effect>)) {
    return await(
        [&](Callback<Effect> done) { ((*it_.cluster).*change)(2, seconds(60), std::move(done)); });
  }
  Effect outcome(void (NodeCluster::*change)(int, Callback<Effect>)) {
    return await([&](Callback<Effect> done) { ((*it_.cluster).*change)(2, std::move(done)); });
  }
  std::string program() { return it_.agents()[2]->last_start["argv"][0]; }

  ScriptedMembership store_;
  ScriptedCluster it_{3, &store_};
};

TEST_F(MemberChangesTest, ARemovedMemberMayExitAndOnlyItsRejoinStartsIt) {
  EXPECT_TRUE(outcome(&NodeCluster::remove_member).installed);
  EXPECT_FALSE(it_.cluster->runs(2));
  it_.agents()[2]->fall(SIGTERM);
  it_.run_for(seconds(1));
  outcome(&Cluster::start);
  EXPECT_THAT(it_.events, testing::ElementsAre("end n3"));
  EXPECT_TRUE(outcome(&NodeCluster::rejoin).installed);
  EXPECT_TRUE(it_.cluster->runs(2));
  EXPECT_EQ(program(), "join");
  it_.agents()[2]->fall(SIGABRT);
  it_.run_for(seconds(1));
  EXPECT_THAT(it_.events, testing::ElementsAre("end n3", "start n3", "crash n3"));
}

TEST_F(MemberChangesTest, AMemberThatLostItsDataIsRemovedBeforeItStartsAgain) {
  EXPECT_TRUE(outcome(&NodeCluster::lose_data).installed);
  EXPECT_THAT(store_.requests, testing::IsEmpty());
  EXPECT_TRUE(outcome(&NodeCluster::rejoin).installed);
  EXPECT_THAT(store_.requests, testing::ElementsAre("remove n3", "add n3"));
}

TEST_F(MemberChangesTest, ANodeLeavesByItselfAndOthersRemoveItOnceItIsDown) {
  store_.way = Removal::kByEither;
  EXPECT_TRUE(outcome(&NodeCluster::remove_member).installed);
  EXPECT_TRUE(outcome(&NodeCluster::rejoin).installed);
  EXPECT_TRUE(outcome(&NodeCluster::lose_data).installed);
  EXPECT_TRUE(outcome(&NodeCluster::rejoin).installed);
  EXPECT_THAT(store_.requests, testing::ElementsAre("leave n3", "add n3", "remove n3", "add n3"));
}

TEST_F(MemberChangesTest, ANodeThatNobodyElseCanRemoveIsStartedWithItsDataToLeave) {
  store_.way = Removal::kByItself;
  outcome(&Cluster::kill);
  EXPECT_TRUE(outcome(&NodeCluster::lose_data).installed);
  EXPECT_EQ(program(), "d");
  EXPECT_TRUE(outcome(&NodeCluster::rejoin).installed);
  EXPECT_THAT(store_.requests, testing::ElementsAre("leave n3", "add n3"));
}

TEST_F(MemberChangesTest, AChangeWhoseAnswerWasLostIsNotSentAgain) {
  store_.loses_answers = true;
  EXPECT_TRUE(outcome(&NodeCluster::remove_member).installed);
  EXPECT_TRUE(outcome(&NodeCluster::rejoin).installed);
  EXPECT_THAT(store_.requests, testing::ElementsAre("remove n3", "add n3"));
}

TEST_F(MemberChangesTest, ARemovalCountsOnlyOnceEveryMemberHasSeenItAndResumesLater) {
  store_.lagging[1] = store_.members;
  const Effect unconfirmed = outcome(&NodeCluster::remove_member);
  EXPECT_FALSE(unconfirmed.installed);
  EXPECT_EQ(unconfirmed.evidence, "n3 was not removed: n2 still lists it");
  EXPECT_FALSE(outcome(&NodeCluster::rejoin).installed);
  store_.lagging.clear();
  EXPECT_TRUE(outcome(&NodeCluster::rejoin).installed);
}

TEST_F(MemberChangesTest, ANodeThatJoinsIsToldWhichOthersAreStillOut) {
  store_.lagging[2] = store_.members;  // a removed member learns nothing more
  for (const auto change : {&NodeCluster::remove_member, &NodeCluster::rejoin}) {
    for (const int node : {2, 1})
      EXPECT_TRUE(await([&](const auto& done) {
                    ((*it_.cluster).*change)(node, seconds(60), done);
                  }).installed);
    store_.lagging.clear();
  }
  EXPECT_THAT(store_.requests, testing::ElementsAre("remove n3", "remove n2", "add n3", "add n2"));
  EXPECT_EQ(store_.removed_at_joins, (std::vector<std::set<int>>{{1}, {}}));
}

TEST_F(MemberChangesTest, AProposedRemovalThatOnlyItsReceiverShowsDeletesNoData) {
  store_.lagging[1] = store_.members;
  EXPECT_TRUE(await([&](const auto& done) { it_.cluster->propose_removal(2, 0, done); }).bit);
  EXPECT_FALSE(outcome(&NodeCluster::rejoin).installed);
  EXPECT_THAT(it_.agents()[2]->times_of("kill"), testing::IsEmpty());
}

TEST_F(MemberChangesTest, ALearnerIsRestartedAndStaysOutUntilItIsPromoted) {
  store_.adds_learners = true;
  EXPECT_TRUE(outcome(&NodeCluster::remove_member).installed);
  EXPECT_THAT(outcome(&NodeCluster::rejoin).evidence, testing::HasSubstr("not in sync"));
  EXPECT_FALSE(it_.cluster->runs(2));
  it_.agents()[2]->fall(SIGKILL);
  it_.run_for(seconds(1));
  store_.caught_up = true;
  EXPECT_THAT(outcome(&NodeCluster::rejoin).evidence, testing::HasSubstr("promoted from learner"));
  EXPECT_TRUE(it_.cluster->runs(2));
  EXPECT_THAT(store_.requests, testing::ElementsAre("remove n3", "add n3", "promote n3"));
}

TEST_F(MemberChangesTest, AnEmptyListConfirmsNothing) {
  store_.lagging = {{0, {}}, {1, {}}};
  EXPECT_FALSE(outcome(&NodeCluster::remove_member).installed);
}

TEST_F(MemberChangesTest, AWrongListIsFoundBeforeAnyChange) {
  const auto checked = [&] {
    std::string why = "no answer";
    it_.cluster->check_member_list(
        [&](const Result<void>& seen) { why = seen ? "" : seen.error().message; });
    it_.run_for(seconds(10));
    return why;
  };
  EXPECT_EQ(checked(), "");
  store_.lagging[1] = {0, 1};
  EXPECT_EQ(checked(), "") << "a list of all nodes is enough if the lists never settle";
  store_.lagging.clear();
  store_.members = {0};
  EXPECT_EQ(checked(), "cannot list the members on n1: expected 3, found 1");
}

TEST_F(MemberChangesTest, ARemovalThatDoesNothingIsNamed) {
  store_.lagging = {{0, store_.members}, {1, store_.members}};
  EXPECT_THAT(outcome(&NodeCluster::remove_member).evidence,
              testing::HasSubstr("accepted the removal, but still lists it"));
}

TEST_F(MemberChangesTest, AnUpgradedNodeStaysUpgradedAcrossRestarts) {
  EXPECT_TRUE(outcome(&NodeCluster::upgrade).bit);
  EXPECT_EQ(it_.agents()[2]->times_of("stop").size(), 1U);
  for (int restarts = 0; restarts < 2; ++restarts) {
    outcome(&Cluster::start);
    EXPECT_EQ(program(), "d2");
    outcome(&Cluster::kill);
  }
}

TEST_F(MemberChangesTest, ARemovalThatIsRolledBackIsSentAgain) {
  store_.lagging[0] = {0, 1};  // a deposed leader has applied it alone
  it_.loop.at(it_.loop.now() + seconds(5), [&] {
    EXPECT_THAT(store_.requests, testing::IsEmpty());
    store_.lagging.clear();
  });
  it_.loop.at(it_.loop.now() + seconds(6),
              [&] { EXPECT_THAT(store_.requests, testing::ElementsAre("remove n3")); });
  EXPECT_TRUE(outcome(&NodeCluster::remove_member).installed);
}

TEST_F(MemberChangesTest, ANodeThatJoinedAgainByItselfIsRemovedAgainBeforeItsDataIsDeleted) {
  EXPECT_TRUE(outcome(&NodeCluster::remove_member).installed);
  store_.members.insert(2);
  EXPECT_TRUE(outcome(&NodeCluster::rejoin).installed);
  EXPECT_THAT(store_.requests, testing::ElementsAre("remove n3", "remove n3", "add n3"));
}

TEST_F(MemberChangesTest, AnAcceptedAdditionThatIsLostIsSentAgain) {
  store_.lost_additions = 1;
  outcome(&NodeCluster::remove_member);
  EXPECT_TRUE(outcome(&NodeCluster::rejoin).installed);
  EXPECT_THAT(store_.requests, testing::ElementsAre("remove n3", "add n3", "add n3"));
}

std::string replace_member(ScriptedCluster& it, int node) {
  std::string evidence;
  it.cluster->check_member_list([&](const Result<void>& checked) {
    ASSERT_TRUE(checked.ok()) << checked.error().message;
    it.cluster->lose_data(node, [&](const auto&) {
      it.cluster->rejoin(node, seconds(60), [&](const auto& seen) { evidence = seen->evidence; });
    });
  });
  it.run_for(seconds(100));
  return evidence;
}

TEST(MemberChangesWithSpares, VotersAndSparesAreReplacedWhetherOrNotSparesAreListed) {
  for (const bool hidden : {false, true}) {
    ScriptedMembership store;
    store.learners = {3, 4};
    store.lagging[4] = {};  // it does not replicate
    store.adds_learners = true;
    store.hides_learners = hidden;
    ScriptedCluster it(5, &store);
    for (const int node : {0, 4})
      EXPECT_THAT(replace_member(it, node),
                  testing::HasSubstr(hidden ? "names only voters" : "no vote"));
    EXPECT_THAT(store.requests, testing::ElementsAre("remove n1", "add n1", "remove n5", "add n5"));
    EXPECT_THAT(store.members, testing::ElementsAre(1, 2, 3));
  }
}

TEST(MemberChangesInGroups, OnlyTheMembersOwnGroupIsAsked) {
  ScriptedMembership store;
  store.members = {3, 4, 5};
  for (const int node : {0, 1, 2}) store.lagging[node] = {0, 1, 2, 4};
  ScriptedCluster it(6, &store, {{"a", "a", 0, 3}, {"b", "b", 3, 3}});
  EXPECT_EQ(replace_member(it, 4), "n5 joined with no data, and every member lists it");
}

TEST_F(MemberChangesTest, AListThatFailsBeforeTheFaultsIsReportedOnce) {
  store_.list_fails = true;
  it_.cluster->watch_voters([] {});
  it_.run_for(seconds(60));
  EXPECT_THAT(it_.events, testing::ElementsAre("unlisted: junk"));
}

TEST_F(MemberChangesTest, TheLeaderIsAskedForTheVotersMoreOftenOnceANodeDoesNotVote) {
  it_.leader = 1;
  it_.cluster->watch_voters([&] { EXPECT_EQ(it_.listed.size(), 1U); });
  const auto lists_in_a_minute = [&] {
    it_.run_for(seconds(10));
    it_.listed.clear();
    it_.run_for(seconds(60));
    return it_.listed.size();
  };
  EXPECT_EQ(lists_in_a_minute(), 20U);
  store_.members = {0, 1};
  EXPECT_EQ(lists_in_a_minute(), 120U);
  EXPECT_EQ(it_.listed.back(), std::pair(1, store_.members));
  store_.list_takes = seconds(1);
  EXPECT_EQ(lists_in_a_minute(), 6U);
}

}  // namespace
}  // namespace assay
