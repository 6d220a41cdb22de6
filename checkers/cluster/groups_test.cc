// The checkers of clusters, on stores with groups.
#include <gmock/gmock.h>

#include "checkers/base/formatting.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/test_history.h"

namespace assay::groups_test {
namespace {

using run_script::Script;
using enum Word;

const std::string kGateways = R"(,"groups":[{"name":"member","nodes":3,"clients":true},
    {"name":"gateway","nodes":2,"type":"stateless","tolerates":2,"clients":true}])";
const std::string kShards = R"(,"groups":[{"name":"s1","kind":"s","shard":1,"nodes":3},
    {"name":"s2","kind":"s","shard":2,"nodes":1},
    {"name":"router","nodes":1,"type":"stateless","clients":true}])";

Verdict checked(const Checker& checker, const Script& script, std::string members) {
  std::erase(members, '\n');
  return checker.check(
      history_of(script.text(), R"({"rules":4,"nodes":["n1","n2","n3","n4","n5"])" + members + "}"),
      {});
}

std::string hits(const char* victims) {
  return fmt::format(R"({{"victims":[{}],"installed":true,"bit":true}})", victims);
}

Script partitioned(const std::vector<int>& near, const std::vector<int>& far, int64_t from = 100,
                   int64_t to = 900) {
  std::vector<std::string> links;
  for (const int a : near)
    for (const int b : far)
      links.push_back(fmt::format(R"(["n{0}","n{1}"],["n{1}","n{0}"])", a, b));
  return Script().fault("partition", from, to,
                        fmt::format(R"({{"victims":[],"cut":[{}],"installed":true,"bit":true}})",
                                    fmt::join(links, ",")));
}

TEST(Groups, OnlyVotersFormAMajority) {
  const auto write_on = [](const char* node, const std::string& groups) {
    const Script script = partitioned({1, 2}, {3, 4, 5})
                              .op(150, 160, "write", "n3", "fail")
                              .op(200, 210, "write", node);
    return checked(minority_silence_checker(), script, groups).word();
  };
  EXPECT_EQ(write_on("n1", ""), kInvalid);
  EXPECT_EQ(write_on("n1", kGateways), kValid);
  EXPECT_EQ(write_on("n4", kGateways), kInvalid);
}

TEST(Groups, AGatewayReachesBothSidesAndJoinsNeither) {
  const auto write_on = [](const char* node) {
    const Script script =
        partitioned({1}, {2, 3}).op(150, 160, "write", "n1", "fail").op(200, 210, "write", node);
    return checked(minority_silence_checker(), script, kGateways).word();
  };
  EXPECT_EQ(write_on("n4"), kValid);
  EXPECT_EQ(write_on("n1"), kInvalid);
}

TEST(Groups, ARoutedWriteCountsAgainstTheNodeThatServedIt) {
  const auto write = [](const char* asked, const char* more) {
    return checked(minority_silence_checker(),
                   partitioned({1}, {2, 3, 4, 5}).op(200, 210, "write", asked, "ok", more),
                   R"(,"claims":{"routing":true})");
  };
  EXPECT_EQ(write("n1", "").word(), kValid);
  EXPECT_THAT(write("n1", "").children, testing::IsEmpty()) << "it is no evidence";
  EXPECT_EQ(write("n1", "served_by=n2").word(), kValid);
  EXPECT_EQ(write("n2", "served_by=n1").word(), kInvalid);
}

TEST(Groups, OnlyAnIsolatedNodeWithDataHasToBeAsked) {
  const auto unasked = [](int node, const std::vector<int>& rest) {
    return checked(minority_silence_checker(),
                   partitioned({node}, rest).op(200, 210, "write", "n2"), kGateways);
  };
  EXPECT_EQ(unasked(1, {2, 3, 4, 5}).word(), kVacuous);
  EXPECT_EQ(unasked(5, {1, 2, 3, 4}).word(), kValid);
  EXPECT_THAT(unasked(5, {1, 2, 3, 4}).children, testing::IsEmpty()) << "it is no evidence";
}

// Requests for 30 s, which fail from the 5th to the 25th.
Script& add_outage(Script& script, const char* node, const std::string& more = "") {
  for (int64_t at = 100; at < 30'000; at += 500)
    script.op(at, at + 1, "write", node, at > 5000 && at < 25'000 ? "info" : "ok", more);
  return script;
}

TEST(Groups, AnswersAreOwedWhileEachGroupHasItsQuorum) {
  const auto without = [](const char* victims) {
    Script script;
    for (const char* node : {"n1", "n2", "n3", "n4", "n5"}) add_outage(script, node);
    return checked(availability_checker(), script.fault("kill", 5000, 25'000, hits(victims)),
                   kGateways)
        .word();
  };
  EXPECT_EQ(without(R"("n1","n2")"), kValid);
  EXPECT_EQ(without(R"("n1","n4","n5")"), kBlocked);
}

Word with_outage(Script script, const std::string& members = "") {
  for (const char* node : {"n1", "n2", "n3", "n4", "n5"}) add_outage(script, node);
  return checked(availability_checker(), script, members).word();
}

TEST(Groups, TheSmallerSideOfAPartitionMayOweAnswers) {
  const Script script = partitioned({1, 2}, {3, 4, 5}, 5000, 25'000);
  EXPECT_EQ(with_outage(script, kGateways), kBlocked);
}

Script& add_status(Script& script, const char* node, const char* role, const char* voters = "null",
                   int64_t from = 0, int64_t to = 30'000) {
  for (int64_t at = from; at < to; at += 200)
    script.observe(at, "status",
                   fmt::format(R"({{"node":"{}","role":"{}","voters":{}}})", node, role, voters));
  return script;
}

TEST(Groups, AQuorumOfLeadersNeedsMostShardsLeaders) {
  const auto shard = [](int number, int nodes) {
    return fmt::format(R"({{"name":"s{0}","kind":"s","shard":{0},"nodes":{1},"tolerates":{2},
        "needs_leaders":true,"clients":true}})",
                       number, nodes, nodes - 1);
  };
  const auto without = [&](const char* victims) {
    Script script;
    for (const char* node : {"n1", "n3", "n5"}) add_status(script, node, "leader");
    return with_outage(
        script.fault("kill", 5000, 25'000, hits(victims)),
        fmt::format(R"(,"groups":[{},{},{}])", shard(1, 2), shard(2, 2), shard(3, 1)));
  };
  EXPECT_EQ(without(R"("n1","n3")"), kValid);
  EXPECT_EQ(without(R"("n1","n4")"), kBlocked);
}

TEST(Groups, AMembershipChangeShrinksOnlyItsOwnGroup) {
  const auto without = [](const char* victim) {
    return with_outage(
        Script()
            .fault(
                "membership", 4000, 26'000,
                R"({"victims":["n3"],"members":["n1","n2","n4","n5"],"installed":true,"bit":true})")
            .fault("kill", 5000, 25'000, hits(victim)),
        kGateways);
  };
  EXPECT_EQ(without(R"("n1")"), kValid);
  EXPECT_EQ(without(R"("n4","n5")"), kBlocked);
}

constexpr const char* kFirstThree = R"(["n1","n2","n3"])";

Word write_beside_refusals(Script script, const char* node) {
  script.op(150, 160, "write", "n1", "fail").op(170, 180, "write", "n2", "fail");
  return checked(minority_silence_checker(), script.op(200, 210, "write", node), "").word();
}

TEST(Voters, AListOrTheRolesTellWhichSideMayWrite) {
  Script listed = partitioned({1, 3}, {2, 4, 5}), by_roles = listed;
  add_status(listed, "n1", "leader", kFirstThree);
  add_status(listed, "n5", "follower", R"(["n2"])");  // out of date
  add_status(add_status(by_roles, "n4", "learner"), "n5", "spare");
  for (const Script& script : {listed, by_roles}) {
    EXPECT_EQ(write_beside_refusals(script, "n1"), kValid);
    EXPECT_EQ(write_beside_refusals(script, "n2"), kInvalid);
    EXPECT_EQ(write_beside_refusals(script, "n4"), kInvalid);
  }
}

TEST(Voters, APromotionNearAPartitionLeavesItUndecided) {
  const auto promoted_at = [](int64_t time) {
    Script script = partitioned({1, 3}, {2, 4, 5});
    add_status(script, "n1", "leader", kFirstThree, 0, time);
    return write_beside_refusals(add_status(script, "n1", "leader", R"(["n1","n2","n4"])", time),
                                 "n2");
  };
  EXPECT_EQ(promoted_at(1200), kVacuous);
  EXPECT_EQ(promoted_at(5000), kInvalid);
}

TEST(Voters, ARemovedNodeMayHaveJoinedAgainByItself) {
  const auto later_listing = [](const char* voters) {
    Script script = partitioned({1, 3}, {2, 4, 5});
    script.fault(
        "membership", 10, 5000,
        R"({"victims":["n3"],"members":["n1","n2","n4","n5"],"installed":true,"bit":true})");
    add_status(script, "n1", "leader", R"(["n1","n2"])", 0, 1);
    return write_beside_refusals(add_status(script, "n1", "leader", voters, 50), "n1");
  };
  EXPECT_EQ(later_listing(R"(["n1","n2"])"), kInvalid);
  EXPECT_NE(later_listing(kFirstThree), kInvalid);
}

TEST(Voters, AnswersAreOwedByAMajorityOfThem) {
  const auto without = [](const char* victims) {
    Script script;
    return with_outage(
        add_status(script, "n1", "leader", kFirstThree).fault("kill", 5000, 25'000, hits(victims)));
  };
  EXPECT_EQ(without(R"("n2","n3")"), kValid);
  EXPECT_EQ(without(R"("n3","n4","n5")"), kBlocked);
}

TEST(Voters, ALearnerMustCatchUpButASpareNeedNot) {
  const auto behind = [](const char* role) {
    Script script;
    script.observe(1, "phase", R"({"phase":"recovery"})")
        .observe(30'000, "phase", R"({"phase":"end"})");
    for (int node = 1; node <= 5; ++node)
      script.observe(10, "status",
                     fmt::format(R"({{"node":"n{}","role":"{}","leader":"n1","applied":{}}})", node,
                                 node == 5 ? role : "follower", node == 5 ? 0 : 9));
    return checked(member_agreement_checker(), script, "").word();
  };
  EXPECT_EQ(behind("learner"), kBlocked);
  EXPECT_EQ(behind("spare"), kValid);
}

TEST(PlannedExits, ExcuseOneRestartAndNoMore) {
  const auto exiting_every = [](int64_t period) {
    Script script;
    for (int64_t at = 5000; at < 25'000; at += period)
      for (const char* node : {"n1", "n2", "n3"})
        add_status(script, node, "follower", "null", at + period - 100, at + period)
            .observe(
                at, "exit",
                fmt::format(R"({{"node":"{}","code":75,"expected":true,"planned":true}})", node));
    return with_outage(script);
  };
  EXPECT_EQ(exiting_every(20'000), kValid);
  EXPECT_EQ(exiting_every(2000), kBlocked);
}

TEST(Groups, OneShardsOutageShowsBesideTheOthers) {
  Script script;
  add_outage(script, "n5", "shard=s1");
  for (int64_t at = 200; at < 30'000; at += 500)
    script.op(at, at + 1, "write", "n5", "ok", "served_by=n4");
  const Verdict verdict = checked(availability_checker(), script, kShards);
  EXPECT_EQ(verdict.word(), kBlocked);
  EXPECT_THAT(verdict.reason, testing::HasSubstr("no operation on s1 succeeded"));
  script.fault("kill", 5000, 25'000, hits(R"("n1","n2")"));
  EXPECT_EQ(checked(availability_checker(), script, kShards).word(), kValid);
}

TEST(Groups, AGapThatOneShardDidNotOweHidesNoOutageOfAnother) {
  Script script = partitioned({1}, {2}, 5000, 25'000);
  EXPECT_EQ(checked(availability_checker(), add_outage(script, "n5", "shard=s1"), kShards).word(),
            kValid);
  EXPECT_EQ(checked(availability_checker(), add_outage(script, "n5", "shard=s2"), kShards).word(),
            kBlocked);
}

TEST(Groups, AShardServesWithoutTheOthersUnlessTheStoreSaysOtherwise) {
  Script script;
  add_outage(script, "n5", "shard=s1").fault("kill", 5000, 25'000, hits(R"("n4")"));
  EXPECT_EQ(checked(availability_checker(), script, kShards).word(), kBlocked);
  EXPECT_EQ(
      checked(availability_checker(), script, kShards + R"(,"claims":{"independent-shards":false})")
          .word(),
      kValid);
}

TEST(Groups, EachGroupHasTermsOfItsOwn) {
  Script script;
  const auto leads = [&](const char* node, int term = 1) {
    script.observe(10, "status",
                   fmt::format(R"({{"node":"{}","role":"leader","term":{}}})", node, term));
    return checked(member_agreement_checker(), script, kShards).word();
  };
  EXPECT_EQ(leads("n4"), kValid);
  EXPECT_EQ(leads("n1"), kValid);
  EXPECT_EQ(leads("n4", 2), kValid);
  EXPECT_EQ(leads("n1", 2), kValid);
  EXPECT_THAT(checked(exposure_checker(), script, kShards).counts,
              testing::Contains(testing::Pair("leader changes", 2)));
  EXPECT_EQ(leads("n2"), kInvalid);
}

TEST(Groups, TheAuditNeedsAWriteOnEachShardThatKeepsItsKeys) {
  // s2 is asked too rarely for an outage, and refuses until it is asked no more.
  const auto word = [](int until, const char* key_of_s1) {
    std::string script, groups = kShards;
    std::erase(groups, '\n');
    for (int at = 0; at < 30; at += 2) {
      script += fmt::format("0 invoke write {0} 1 @n5 time={1}s\n0 ok write {0} 1 shard=s1\n",
                            key_of_s1, at);
      if (at < until)
        script += "0 invoke write b 1 @n5\n0 fail write b 1 error=unavailable shard=s2\n";
    }
    const std::string header = R"({"nodes":["n1","n2","n3","n4","n5"])" + groups + "}";
    return availability_checker().check(history_of(script, header), {}).word();
  };
  EXPECT_EQ(word(30, "a"), kBlocked);
  EXPECT_EQ(word(30, "b"), kValid) << "the key has moved";
  EXPECT_EQ(word(8, "a"), kValid);
}

}  // namespace
}  // namespace assay::groups_test
