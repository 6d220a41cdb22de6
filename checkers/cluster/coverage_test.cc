#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/test_history.h"
#include "checkers/witness/facts.h"

namespace assay {
namespace {

TEST(Coverage, CountsOnlyTheSituationsThatWereReached) {
  using testing::Pair;
  run_script::Script script;
  script.op(1, 2, "read", "n1")
      .observe(10, "episode", R"({"name":"a","reached":true,"failover":400000000})")
      .observe(20, "episode", R"({"name":"b","reached":false})")
      .observe(30, "episode", R"({"name":"kill","reached":true})")
      .observe(40, "episode", R"({"name":"a","reached":true,"recovery":5000000})");
  const Verdict verdict =
      coverage_checker().check(history_of(script.text(), R"({"sequences":["a","b"]})"), {});
  EXPECT_THAT(verdict.counts, testing::ElementsAre(Pair("a", 2), Pair("b", 0)));
  EXPECT_THAT(verdict.facts,
              testing::ElementsAre(Pair("not tested", "scenarios not reached: b"),
                                   Pair("failover time", "median 400 ms, max 400 ms, count 1"),
                                   Pair("recovery time", "median 5 ms, max 5 ms, count 1")));
}

TEST(Coverage, ListsEveryPartitionOfTheDeckAlsoIfItWasNotDealt) {
  using testing::Pair;
  run_script::Script script;
  script.op(1, 2, "read", "n1")
      .observe(10, "episode", R"({"name":"2|2","reached":false,"recovery":1})")
      .observe(20, "episode", R"({"name":"1|3","reached":true,"recovery":1})");
  const Verdict verdict = coverage_checker().check(
      history_of(script.text(), R"({"sequences":[],"partitions":["1|3","2|2"]})"), {});
  ASSERT_NE(verdict.find("partitions"), nullptr);
  EXPECT_THAT(verdict.find("partitions")->counts,
              testing::ElementsAre(Pair("1|3", 1), Pair("2|2", 0)));
  EXPECT_EQ(verdict.find("partitions")->reason, "1 of 2 partitions");
}

TEST(Coverage, ARunWhoseFaultsStoppedForWantOfRecoveryIsNotValid) {
  const auto verdict_after = [](const char* episode) {
    run_script::Script script;
    script.op(1, 2, "read", "n1").observe(10, "episode", episode);
    return coverage_checker().check(history_of(script.text(), R"({"sequences":[]})"), {}).word();
  };
  EXPECT_EQ(verdict_after(R"({"name":"kill","recovery":5})"), Word::kValid);
  EXPECT_EQ(verdict_after(R"({"name":"kill"})"), Word::kVacuous);
}

TEST(Coverage, AStoreThatDidNotRecoverIsAdvisedToClaimMoreTime) {
  run_script::Script script;
  script.op(1, 2, "read", "n1").observe(10, "episode", R"({"name":"membership"})");
  EXPECT_THAT(
      coverage_checker().check(history_of(script.text(), R"({"sequences":[]})"), {}).facts,
      testing::Contains(testing::Pair(fact::kRemedy, testing::HasSubstr("claims.rejoin_time"))));
}

// Otherwise a node that has rejoined would be blamed for answering while cut off.
TEST(FaultIntervals, ACutEndsWhenAnotherReplacesIt) {
  const auto faults = fault_intervals(history_of(R"(
nemesis info start-partition {} time=10ms
nemesis info start-partition {"cut":[["n1","n2"]],"installed":true} time=20ms
nemesis info start-partition {"replaces":true} time=30ms
nemesis info start-partition {"cut":[["n2","n3"]],"installed":true} time=40ms
nemesis info stop-partition {} time=50ms
nemesis info stop-partition {"healed":true} time=60ms
)"));
  ASSERT_EQ(faults.size(), 2u);
  EXPECT_EQ(faults[0].end, milliseconds(30));
  EXPECT_EQ(faults[0].healed_at, milliseconds(40));
  EXPECT_EQ(faults[1].end, milliseconds(50));
}

}  // namespace
}  // namespace assay
