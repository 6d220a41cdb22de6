// The checkers of clusters, on stores with groups.
#include <gmock/gmock.h>

#include "checkers/history/formatting.h"
#include "checkers/history/test_history.h"
#include "checkers/registry.h"
#include "checkers/testing/run_script.h"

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

Script partitioned(const std::vector<int>& near, const std::vector<int>& far) {
  std::vector<std::string> links;
  for (const int a : near)
    for (const int b : far)
      links.push_back(fmt::format(R"(["n{0}","n{1}"],["n{1}","n{0}"])", a, b));
  return Script().fault("partition", 100, 900,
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
  const auto word = [](int until, const char* key_of_s1, int rules = 5) {
    std::string script, groups = kShards;
    std::erase(groups, '\n');
    for (int at = 0; at < 30; at += 2) {
      script += fmt::format("0 invoke write {0} 1 @n5 time={1}s\n0 ok write {0} 1 shard=s1\n",
                            key_of_s1, at);
      if (at < until)
        script += "0 invoke write b 1 @n5\n0 fail write b 1 error=unavailable shard=s2\n";
    }
    const std::string header = fmt::format(
        R"({{"rules":{},"spec":{{}},"nodes":["n1","n2","n3","n4","n5"]{}}})", rules, groups);
    return availability_checker().check(history_of(script, header), {}).word();
  };
  EXPECT_EQ(word(30, "a"), kBlocked);
  EXPECT_EQ(word(30, "a", 4), kValid);
  EXPECT_EQ(word(30, "b"), kValid) << "the key has moved";
  EXPECT_EQ(word(8, "a"), kValid);
}

}  // namespace
}  // namespace assay::groups_test
