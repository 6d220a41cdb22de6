// The fill, the soak and lists of versions, on the simulated store. harness/testing/oracle has the
// flaws.
#include <gmock/gmock.h>

#include <csignal>
#include <filesystem>
#include <regex>

#include "checkers/history/fill_records.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e {
namespace {

using AgedCluster = SimulationTest;
using testing::HasSubstr;

constexpr const char* kShortSoak =
    "--nodes 3 --seed 1 --rate 100 --soak 3m --time-limit 5s --fill 2000 ";

TEST_F(AgedCluster, ASoakMeetsEveryFaultAndKeepsOneSegment) {
  const Ended ended = simulate(std::string(kShortSoak) + "--workload churn");
  ASSERT_EQ(ended.code, 0) << ended.err;
  const auto history = read_history(path("results/runs/latest/history.jsonl"));
  ASSERT_TRUE(history.ok());
  const Value& soak = history->header().raw["soak"];
  EXPECT_GT(soak["operations"].as_int(), 3 * std::ssize(*history));
  for (const char* kind : {"partition", "power-loss", "disk-error", "restart", "transfer"})
    EXPECT_GT(soak["faults"].int_or(kind, 0), 0) << kind;
  EXPECT_EQ(observed(Symbol(kFillLine)).back()["keys"], Value(2048));
  EXPECT_EQ(command("check latest").code, 0);

  // As a driver leaves it that is killed between two segments.
  const Ended early = command("check results/runs/latest/previous/history.jsonl");
  EXPECT_EQ(early.code, 2);
  EXPECT_THAT(early.out, HasSubstr("soak did not reach its end"));
}

TEST_F(AgedCluster, AShortSoakHasItsNamedFaultAndAllOfItsTime) {
  ASSERT_EQ(
      simulate(
          "--nodes 3 --seed 1 --rate 30 --soak 9s --time-limit 5s --fill 64 --nemesis power-loss")
          .code,
      0);
  EXPECT_THAT(latest("history.jsonl"), HasSubstr("start-power-loss"));
  const auto history = read_history(path("results/runs/latest/history.jsonl"));
  ASSERT_TRUE(history.ok());
  EXPECT_EQ(history->header().raw["timing"]["load"], Value(seconds(9).count));
}

TEST_F(AgedCluster, ADefaultFaultThatASoakMissedIsAGap) {
  const Ended ended = simulate("--nodes 3 --seed 1 --rate 50 --soak 5s --time-limit 5s --fill 64");
  EXPECT_EQ(ended.code, 0) << ended.err;
  EXPECT_THAT(ended.json()["unchecked"].to_json(),
              testing::ContainsRegex("power-loss.*in no segment"));
}

TEST_F(AgedCluster, ADeadlineEndsTheFillToo) {
  const Ended ended = simulate(
      "--nodes 1 --seed 1 --time-limit 1s --deadline 2s --fill 10000000 --fill-time 5s --nemesis "
      "none");
  EXPECT_EQ(ended.code, 2) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("exceeded its deadline"));
  EXPECT_THAT(latest("history.jsonl"), testing::Not(HasSubstr(R"("phase":"load")")));
}

TEST_F(AgedCluster, CheckComparesTheRecordedAnswersAgain) {
  ASSERT_EQ(simulate("--nodes 1 --seed 1 --rate 300 --time-limit 2s --fill 64 --nemesis none").code,
            0);
  const std::string history = latest("history.jsonl"), none = R"("mismatches":[])";
  for (const auto& [found, code] : {std::pair{"version 1", 1}, {"version 2", 0}}) {
    write("edited.jsonl",
          std::string(history).replace(
              history.find(none), none.size(),
              std::string(R"("mismatches":[{"key":"a-0/00","expected":["version 2"],"found":")") +
                  found + "\"}]"));
    EXPECT_EQ(command("check edited.jsonl").code, code) << found;
  }
}

TEST_F(AgedCluster, AFailureBeforeASegmentsFaultsFollowsThoseOfEarlierSegments) {
  ASSERT_EQ(
      simulate("--nodes 3 --seed 1 --rate 100 --soak 15s --time-limit 3s --fill 0 --nemesis kill")
          .code,
      0);
  write("edited.jsonl",
        std::regex_replace(latest("history.jsonl"),
                           std::regex(R"re(("type":"ok","f":"read"[^\n]*"value":)\d+)re"),
                           "$01987654", std::regex_constants::format_first_only));
  const Ended ended = command("check edited.jsonl");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("in earlier segments"));
  EXPECT_THAT(ended.out, testing::Not(HasSubstr("without any fault")));
}

TEST_F(AgedCluster, EvenAShortSoakUpgradesEveryNode) {
  ASSERT_EQ(simulate("--nodes 3 --seed 1 --rate 100 --soak 5s --time-limit 5s --fill 64 --set "
                     "upgrade.snapshot-entries=50")
                .code,
            0);
  for (const std::string node : {"n1", "n2", "n3"})
    EXPECT_NE(latest("history.jsonl").find(node + ": upgrading to"), std::string::npos);
}

TEST_F(AgedCluster, TransactionsSoakToo) {
  for (const char* workload : {"list-append", "bank"}) {
    const Ended ended = simulate(std::string(kShortSoak) + "--workload " + workload);
    EXPECT_EQ(ended.code, 0) << workload << ended.err;
  }
}

TEST_F(AgedCluster, ASoakEndsWithTheSegmentThatFails) {
  const Ended ended = simulate(
      "--target naive-local-reads --nodes 3 --seed 1 --soak 24h --time-limit 5s --fill 64 "
      "--nemesis partition");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_FALSE(std::filesystem::exists(path("results/runs/latest/previous")));
  EXPECT_EQ(command("check latest").code, 1);
}

TEST_F(AgedCluster, EveryNodeGoesThroughEachVersionAfterTheActions) {
  const Ended ended = simulate(
      "--nodes 3 --seed 1 --rate 100 --time-limit 3s --fill 640 --sequences none --nemesis "
      "upgrade,restart,transfer --set upgrade.snapshot-entries=50 --set "
      "upgrade.2.snapshot-entries=70");
  ASSERT_EQ(ended.code, 0) << ended.err;
  const std::string history = latest("history.jsonl");
  for (const std::string node : {"n1", "n2", "n3"})
    for (const char* value : {"50", "70"})
      EXPECT_NE(history.find(node + ": upgrading to snapshot-entries=" + value), history.npos)
          << node;
  EXPECT_LT(history.rfind("upgrading to snapshot-entries=50"),
            history.find("upgrading to snapshot-entries=70"));
  EXPECT_LT(history.find("start-transfer"), history.find("start-upgrade"));
  EXPECT_NE(history.find("restarting with segment-bytes="), history.npos);
  EXPECT_THAT(simulate("--nemesis upgrade --set upgrade.2.snapshot-entries=70").err,
              HasSubstr("expected a setting for step 1"));
}

TEST_F(AgedCluster, LaterRoundsRunBesideASoak) {
  write("p.json", R"({"rounds": 3, "defaults": {"nodes": 3, "rate": 100, "time_limit": "3s"},
      "cases": [{"name": "short"}, {"name": "long", "soak": "720h", "fill": 64}]})");
  Launch launch =
      assay({"certify", "--backend", "sim", "--profile", "p.json", "--jobs", "2", "--seed", "1"});
  launch.folder = path("");
  Program suite(launch);
  EXPECT_TRUE(suite.wait_for(
      [](const Ended& so_far) {
        return (so_far.out + so_far.err).find("short.round3") != std::string::npos;
      },
      std::chrono::seconds(60)));
  suite.signal(SIGINT);
  EXPECT_EQ(suite.wait().code, 130);
}

}  // namespace
}  // namespace assay::e2e
