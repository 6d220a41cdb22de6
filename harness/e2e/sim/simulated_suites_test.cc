// Certificates, calibration, experiments and shrinking in the simulator.
#include <filesystem>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/testing/testing_paths.h"
#include "harness/e2e/sim/testing_simulation.h"
#include "results/testing/testing_chromium.h"

namespace assay::e2e {
namespace {

using SimulatedSuite = SimulationTest;

TEST_F(SimulatedSuite, ACertificateSaysSoInItsFirstLineAndCannotPassForARealOne) {
  std::string profile = text_of_file(source_dir() + "/harness/suite/profiles/simulation.json");
  write("one-round.json", profile.replace(profile.find("\"rounds\": 3"), 11, "\"rounds\": 1"));
  const Ended ended =
      command("certify --backend sim --profile one-round.json --seed 1 --jobs 1 --out out");
  ASSERT_EQ(ended.code, 0) << ended.out;
  EXPECT_THAT(ended.out, testing::StartsWith("VALID: raft (simulated)"));
  const std::string folder = std::filesystem::directory_iterator(path("out"))->path();
  EXPECT_THAT(text_of_file(folder + "/summary.md"),
              testing::StartsWith("## VALID: raft (simulated)"));
  std::string json = text_of_file(folder + "/certificate.json");
  EXPECT_THAT(json, testing::Not(testing::HasSubstr("loss of individual messages")));
  EXPECT_EQ(command("verify --genuine " + folder).code, 0);
  json.replace(json.find("\"sim\""), 5, "\"process\"");
  std::ofstream(folder + "/certificate.json") << json;
  EXPECT_EQ(command("verify --genuine " + folder).code, 5);
}

TEST_F(SimulatedSuite, TheProfileFitsAStoreWithoutMessageTypesOrALog) {
  const Ended ended = command(
      "certify --backend sim --target naive-timeout-failover --fail-fast --seed 1 --jobs 1 -v");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_THAT(ended.out, testing::HasSubstr("impossible: fault corruption"));
}

TEST_F(SimulatedSuite, CalibrationFindsABugThatNeedsSingleMessages) {
  const Ended ended = command(
      "calibrate --backend sim --seed 1 --jobs 1 --json --bug duplicate-votes-counted --min-found "
      "1");
  ASSERT_EQ(ended.code, 0) << ended.out;
  EXPECT_EQ(ended.json()["found"], Value(1)) << ended.out;
}

TEST_F(SimulatedSuite, ACalibrationThatFindsTooFewBugsFails) {
  write("idle.json", R"({"cases": [{"name": "a", "nemesis": "none", "time_limit": "1s"}]})");
  const std::string calibrate =
      "calibrate --backend sim --seed 1 --profile idle.json --bug duplicate-votes-counted";
  EXPECT_EQ(command(calibrate).code, 0);
  const Ended ended = command(calibrate + " --min-found 1");
  EXPECT_EQ(ended.code, 5);
  EXPECT_THAT(ended.err, testing::HasSubstr("--min-found: expected at least 1, found 0"));
}

// On one core it would outlast the timeout.
using Alone = SimulationTest;
TEST_F(Alone, CalibrationFindsEveryBugInSimulatedCode) {
  const Ended ended = command("calibrate --backend sim --seed 1 --json");
  ASSERT_EQ(ended.code, 0) << ended.out;
  const Value card = ended.json();
  EXPECT_GT(card["bugs"].as_array().size(), 60U);
  for (const Value& bug : card["bugs"].as_array())
    EXPECT_EQ(bug["found"], Value(true)) << bug["name"].to_json();
  EXPECT_EQ(card["not_simulated"].as_array().size(), 5U);
}

TEST_F(SimulatedSuite, ExperimentsWithSingleMessagesComeOutAsExpected) {
  const Ended ended =
      command("experiment flp control-room several-machines replicated-memory --seed 1 --json");
  EXPECT_EQ(ended.code, 0) << ended.err;
  EXPECT_EQ(ended.json()["as_expected"], Value(9));
}

TEST_F(SimulatedSuite, ExperimentsOnTimeoutsBringAboutTheirSituationAtTheFirstAttempt) {
  const Ended ended =
      command("experiment only-slow lock-the-object forgotten-lock --seed 1972058097 --json");
  ASSERT_EQ(ended.code, 0) << ended.err;
  const Value result = ended.json();
  for (const Value& run : result["runs"].as_array()) EXPECT_EQ(run["tries"], Value(1)) << ended.err;
}

TEST_F(SimulatedSuite, AShrunkFailureRepeatsExactlyAndIsDrawn) {
  ASSERT_EQ(
      simulate("--seed 1 --rate 90 --time 10s --set raft.early-ack=true --nemesis partition,kill")
          .code,
      1);
  const Ended shrunk = command("shrink latest --json --jobs 1 --time-limit 1h");
  ASSERT_EQ(shrunk.code, 0) << shrunk.err;
  const Value result = shrunk.json();
  EXPECT_EQ(result["exact"], Value(true));
  EXPECT_LT(result.int_or("faults", 99), result.int_or("original_faults", 0));
  EXPECT_EQ(result["spec"]["nodes"], Value(3));

  EXPECT_EQ(command(fmt::format("run {}", result.text_or("spec_file", ""))).code, 1);
  EXPECT_TRUE(latest("history.jsonl") ==
              text_of_file(fmt::format("{}/history.jsonl", result.text_or("example", ""))));
  const std::string diagram = text_of_file(std::string(result.text_or("diagram", "")));
  EXPECT_THAT(diagram, testing::AllOf(testing::HasSubstr(": append, term "),
                                      testing::HasSubstr(" is leader in term "),
                                      testing::HasSubstr("client: ")));
  if (!has_chromium()) GTEST_SKIP() << "chromium is not on PATH";
  const auto page = load_in_chromium(latest("report.html"));
  ASSERT_TRUE(page.ok());
  EXPECT_THAT(*page, testing::HasSubstr("class=\"st-leader\""));
}

class SimulatedStorm : public SimulationTest, public testing::WithParamInterface<int> {};
INSTANTIATE_TEST_SUITE_P(Seeds, SimulatedStorm, testing::Range(0, 4));

// A green run that never reached a rare branch proves nothing about it.
TEST_P(SimulatedStorm, FindsNothingInTheCorrectStoreAndReachesItsRareBranches) {
  const std::string snapshots =
      "--nodes 3 --rate 200 --stress --workload churn --set raft.snapshot-entries=25 --set "
      "raft.snapshot-keep=0 "
      "--set raft.snapshot-chunk-bytes=256 --set sim.aim-crashes=true --set sim.tight-limits=true ";
  const std::string often = " --fault-duration 1s --nemesis-interval 1300ms";
  const std::string storms[] = {
      "--swarm --rate 100", "--swarm --rate 50 --nodes 3 --workload watch", snapshots + "--swarm",
      snapshots +
          "--nemesis crash-loop,partition:one --set sim.sync=5ms-20ms --set "
          "raft.snapshot-chunk-bytes=65536" +
          often,
      snapshots +
          "--nemesis messages:all,partition:one,power-loss:one --set power-loss.names=posix --set "
          "messages.jitter=100ms" +
          often};
  for (const std::string& options : storms) {
    const Ended ended = command(fmt::format("run --backend sim --time 20s --seeds {0}00..{0}29 {1}",
                                            GetParam() + 1, options));
    EXPECT_THAT(ended.code, testing::AnyOf(0, 4)) << ended.out;
  }
  std::map<std::string, int64_t> reached;
  for (const auto& run : std::filesystem::directory_iterator(path("results/runs"))) {
    if (!run.is_directory()) continue;
    const auto branches = parse_json(text_of_file(run.path() / "branches.json"), "branches.json");
    ASSERT_TRUE(branches.ok());
    for (const auto& [name, count] : branches->as_object())
      reached[std::string(name.text())] += count.as_int();
  }
  ASSERT_GT(reached.size(), 30U);
  // The unit tests of the core, the replica and the log reach these.
  for (const char* elsewhere :
       {"damaged snapshot passed over", "log kept behind an installed snapshot",
        "malformed message dropped", "snapshot chunk that is no part of one",
        "snapshot overtaken by an install", "snapshot whole too late", "torn segment removed"})
    EXPECT_EQ(reached.erase(elsewhere), 1U) << elsewhere;
  for (const auto& [name, count] : reached) EXPECT_GT(count, 0) << name;
}

}  // namespace
}  // namespace assay::e2e
