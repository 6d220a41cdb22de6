// What the commands print by default and with -v, and how suites name their runs.
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e {
namespace {

using testing::HasSubstr;

class TerminalOutput : public SimulationTest {
 protected:
  static std::string last_line(std::string text) {
    text.pop_back();
    return text.substr(text.rfind('\n') + 1);
  }
  // Runs what the output proposes.
  Ended follow(const Ended& ended) const {
    const std::string_view prefix = "Next: assay ";
    EXPECT_THAT(last_line(ended.out), testing::StartsWith(std::string(prefix)));
    return command(last_line(ended.out).substr(prefix.size()));
  }

  const std::string run_ = "run --backend sim --nodes 3 --rate 200 --time-limit 4s --seed 1 ";
  const std::string stale_run_ = run_ + "--nemesis partition --set raft.local-reads=true";
};

TEST_F(TerminalOutput, IsShortAndEndsWithTheVerdictAndTheNextCommand) {
  for (const std::string& arguments : {stale_run_, std::string("check latest")}) {
    const Ended ended = command(arguments);
    EXPECT_EQ(ended.code, 1) << ended.err;
    EXPECT_LE(std::ranges::count(ended.out + ended.err, '\n'), 22) << ended.out;
    EXPECT_THAT(ended.out, HasSubstr("raft.local-reads=true (default false)"));
    EXPECT_THAT(ended.out, testing::ContainsRegex("\nVerdict: INVALID \\(stale-read[^\n]*\n"
                                                  "Next: assay shrink results/runs/[^\n]*\n$"));
    EXPECT_THAT(ended.out, testing::Not(HasSubstr("node-exits: valid")));
    EXPECT_THAT(command(arguments + " -v").out, HasSubstr("node-exits: valid"));
    EXPECT_EQ(std::ranges::count(command(arguments + " -q").out, '\n'), 1);
  }
  command(stale_run_);
  EXPECT_THAT(latest("assay.log"), HasSubstr("node-exits: valid"));
}

TEST_F(TerminalOutput, ACrashIsToldOnceWithItsLastLogLine) {
  const Ended ended = command(run_ + "--nemesis power-loss --set sim.bug=torn-tail-fatal");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("made durable later"));
  EXPECT_EQ(ended.out.find("made durable later"), ended.out.rfind("made durable later"));
  EXPECT_LE(std::ranges::count(ended.out, '\n'), 24) << ended.out;
}

TEST_F(TerminalOutput, TheNextCommandWorks) {
  EXPECT_THAT(follow(command(run_ + "--nemesis none")).out, HasSubstr("10 of 10 runs: 10 valid"));
  EXPECT_EQ(follow(command("check results/runs/latest/history.jsonl")).code, 0);
  EXPECT_THAT(text_of_file(path("report.html")), HasSubstr("VALID"));
}

TEST_F(TerminalOutput, ARunRecordsForTheIndexThatItsFailureWasKnown) {
  const Value found = command(stale_run_ + " --json").json()["fingerprints"];
  ASSERT_EQ(found.as_array().size(), 1U);
  write("known.json",
        R"([{"reason": "ticket 7", "fingerprint": )" + found.as_array()[0].to_json() + "}]");
  const Ended known = command(stale_run_ + " --known-failures known.json");
  EXPECT_THAT(known.out, HasSubstr("), a known failure")) << known.err;
  ASSERT_EQ(command("index results").code, 0);
  EXPECT_THAT(text_of_file(path("results/index.html")), HasSubstr(">known<"));
}

TEST_F(TerminalOutput, ASuiteNamesRoundsAndRunFoldersAfterItsTestCases) {
  write("two.json", R"({"rounds": 2, "cases": [
      {"name": "calm", "nemesis": "none", "nodes": 3, "rate": 200, "time_limit": "4s"}]})");
  const Ended ended = command("certify --backend sim --profile two.json --seed 1 --json");
  EXPECT_THAT(ended.err, HasSubstr("[search, 1 written, 0 drawn] calm.round2"));
  const Value cases = ended.json()["cells"];
  ASSERT_TRUE(cases.is_array()) << ended.err;
  EXPECT_EQ(cases.as_array().size(), 2U);
  for (const Value& test_case : cases.as_array())
    EXPECT_THAT(std::string(test_case.text_or("run_folder", "")),
                HasSubstr("Z-" + std::string(test_case.text_or("id", "")) + "-"));
}

TEST_F(TerminalOutput, ACertificateFitsOneScreenAndStandsForItsFirstFailure) {
  const auto certify = [&](const std::string& more) {
    Launch launch{
        .argv = {
            "/bin/sh", "-c",
            R"(COLUMNS=80 exec "$0" certify --backend sim --seed 1 --fail-fast --case failovers )" +
                more,
            bin_dir() + "/assay"}};
    launch.folder = path("");
    const Ended ended = run(launch);
    size_t rows = 0;
    std::istringstream lines(ended.out);
    for (std::string line; std::getline(lines, line);) rows += line.size() / 81 + 1;
    EXPECT_LE(rows, 24) << ended.out;
    return ended.out;
  };
  EXPECT_THAT(certify("--out good"), HasSubstr("Faults"));
  EXPECT_THAT(certify("--out bad --set raft.local-reads=true"),
              testing::ContainsRegex("^INVALID: .*\n1 failure, .*\nA read returned stale "
                                     "data.*client p.*Next: assay shrink bad/"));
  EXPECT_THAT(command("shrink bad/latest --fingerprint stale").err,
              HasSubstr("expected one of the certificate's (stale-read)"));
}

TEST_F(TerminalOutput, AComparisonIsShortAndEndsWithTheVerdicts) {
  command(run_ + "--nemesis partition --out good");
  command(stale_run_ + " --out bad");
  const Ended ended = command("compare good bad");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_LE(std::ranges::count(ended.out, '\n'), 24) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("\nVerdict: good no violation, bad INVALID"));
  EXPECT_THAT(last_line(ended.out), testing::MatchesRegex("Next: assay shrink .*/bad/.*"));
  EXPECT_THAT(command("compare good bad -v").out, HasSubstr("p99.9@faults"));
}

}  // namespace
}  // namespace assay::e2e
