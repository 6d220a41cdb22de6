// Repeated options, the recovery time and pacing, as a user meets them.
#include "checkers/base/formatting.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e::options_and_recovery_test {
namespace {

using testing::HasSubstr;
using RepeatedFlags = SimulationTest;
using RecoveryTime = SimulationTest;
using Deadlines = SimulationTest;
using PacedDelays = SimulationTest;

constexpr const char* kSmall = "--nodes 3 --rate 100 --time 3s --seed 1";

TEST_F(RepeatedFlags, FaultsAccumulateAndAnOverrideIsAnnounced) {
  const Ended ended =
      simulate(fmt::format("{} --nemesis kill --nemesis pause --rate 120 --seed 1", kSmall));
  EXPECT_EQ(ended.code, 0) << ended.err;
  EXPECT_GT(ended.json()["faults"]["kill"].int_or("bit", 0), 0);
  EXPECT_GT(ended.json()["faults"]["pause"].int_or("bit", 0), 0);
  EXPECT_THAT(ended.err, HasSubstr(R"(--rate is given more than once: using "120", not "100")"));
}

TEST_F(RepeatedFlags, OtherCommandsRefuseASecondValue) {
  for (const char* name : {"certify", "compare raft", "calibrate", "experiment"}) {
    const Ended ended = command(fmt::format("{} --seed 1 --seed 2", name));
    EXPECT_EQ(ended.code, 254) << name;
    EXPECT_EQ(ended.err, "assay: --seed: expected one value, found \"1\" and \"2\"\n");
  }
}

TEST_F(RecoveryTime, DecidesTheVerdictAndTheOutageIsMeasuredToItsEnd) {
  const auto allowing = [&](const char* time) {
    return simulate(
        fmt::format("{} --nemesis kill:leader --set raft.election-timeout-ms=8000-9000 "
                    "--recovery-time {}",
                    kSmall, time));
  };
  const Ended strict = allowing("2s");
  EXPECT_EQ(strict.code, 3) << strict.err;
  EXPECT_THAT(strict.out,
              testing::ContainsRegex(R"(the outage lasted [789][.0-9]* s .allowed: 3 s)"));
  EXPECT_EQ(allowing("30s").code, 0);
}

TEST_F(Deadlines, OnlyAGivenOneCutsALongRunShortAndIsNamed) {
  const std::string run = "run --backend sim --nodes 1 --nemesis none --rate 5 --time 12m --seed 1";
  const Ended whole = command(run);
  EXPECT_EQ(whole.code, 0) << whole.out << whole.err;
  EXPECT_THAT(whole.err, testing::Not(HasSubstr("--deadline")));
  const Ended cut = command(run + " --deadline 10m");
  EXPECT_EQ(cut.code, 2) << cut.out << cut.err;
  EXPECT_THAT(cut.err, HasSubstr("is not longer than --time-limit"));
  EXPECT_THAT(cut.out,
              testing::AllOf(HasSubstr("--deadline"), testing::Not(HasSubstr("--budget"))));
}

// One sequence slows every link, and the other only two, too briefly for the majority to serve.
TEST_F(PacedDelays, AMajorityServesUnderADelayWhateverTheSequencesDid) {
  const Ended ended = command(
      "run --backend sim --seeds 1..8 --nodes 3 --rate 100 --time 6s --min-faults 4 "
      "--nemesis partition,pause,delay --sequences leader-resumes-in-election,flapping-links "
      "--set raft.election-timeout-ms=150-300 --set raft.heartbeat-ms=30");
  EXPECT_EQ(ended.code, 0) << ended.out;
}

}  // namespace
}  // namespace assay::e2e::options_and_recovery_test
