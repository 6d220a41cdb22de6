#include "results/assessment/cause.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "results/testing/testing_evidence.h"

namespace assay::cause_test {
namespace {

const FaultTally kPause{"pause", FaultEffect::kPause, 1, 1, seconds(1)};
const FaultTally kKill{"kill", FaultEffect::kCrash, 1, 1, seconds(1)};
const FaultTally kRestart{"restart", FaultEffect::kRestart, 1, 1, seconds(1)};
const FaultTally kPowerLoss{"power-loss", FaultEffect::kPowerLoss, 1, 1, seconds(1)};

FaultTally leaving(FileHarm harm) {
  FaultTally loss = kPowerLoss;
  loss.files = {{"wal/*", harm, seconds(1)}};
  return loss;
}

class CauseTest : public testing::Test {
 protected:
  void add(int count, const std::vector<FaultTally>& faults, bool crashes) {
    for (int i = 0; i < count; ++i) {
      RunEvidence& run = runs_.emplace_back(testing_evidence::failing(
          testing_evidence::violation("node-exits", {"code 1", seconds(2), seconds(2)}),
          fmt::format("case{}", runs_.size())));
      run.faults = faults;
      if (!crashes) run.findings.clear();
    }
  }
  void add_control(const std::vector<FaultTally>& faults) {
    add(1, faults, false);
    runs_.back().purpose.control_run = {Control::kWithout, "case0"};
  }
  std::string proven() const {
    const Cause cause = group_failures(runs_, {}).at(0).cause;
    return triggers_text(cause.proven.value_or(Hypothesis{}).triggers);
  }
  KnownFailures proposed() const {
    const std::string entry = summarize_failures(runs_, {}).at(0).proposal;
    return *parse_known_failures("[" + entry + "]", "f", 0);
  }

  std::vector<RunEvidence> runs_;
};

TEST_F(CauseTest, NeedsAControl) {
  add(4, {kPause, kKill}, true);
  add(12, {kPause}, false);
  EXPECT_EQ(proven(), "");
  add_control({kPause});
  EXPECT_EQ(proven(), "restart") << "no run has told a kill from an orderly restart";
  add(8, {kRestart}, false);
  EXPECT_EQ(proven(), "kill");
}

TEST_F(CauseTest, ALikelyTriggerIsProposedButNotReported) {
  add(2, {kPause}, true);
  add(1, {kPause}, false);
  add_control({});
  EXPECT_EQ(proven(), "");
  EXPECT_EQ(triggers_text(proposed().triggers()), "pause");
}

TEST_F(CauseTest, NoEntryListsTheFingerprintOfAnotherFailure) {
  add(2, {kPause}, true);
  const RunFinding crash = runs_[0].findings[0];
  runs_[0].findings.push_back(
      {.fingerprint = crash.fingerprint, .consequence = true, .check = "workload/ttl"});
  runs_.push_back(testing_evidence::failing(testing_evidence::violation("workload/ttl")));
  runs_.back().faults.clear();
  EXPECT_THAT(group_failures(runs_, {}).at(0).fingerprints, testing::ElementsAre("workload/ttl"));
  const FailureSummary summary = summarize_failures(runs_, {});
  ASSERT_EQ(summary.size(), 2);
  for (const FailureGroup& group : summary)
    EXPECT_THAT(group.proposal,
                testing::HasSubstr(fmt::format(R"("symptoms": ["{}"])", group.entry.fingerprint)));
}

TEST_F(CauseTest, IsNotDrawnFromOneRareFailure) {
  add(1, {kPause, kKill}, true);
  add(6, {kPause, kKill}, false);
  add_control({kPause});
  EXPECT_EQ(proven(), "");
}

TEST_F(CauseTest, IsNoFaultThatCameAfterTheFailure) {
  add(4, {kKill}, true);
  add(12, {kPause}, false);
  add_control({});
  runs_[1].faults[0].first = seconds(3);
  EXPECT_EQ(proven(), "");
}

TEST_F(CauseTest, APowerLossIsAlsoAKill) {
  add(2, {kKill}, true);
  add(2, {kPowerLoss}, true);
  add(12, {kRestart}, false);
  add_control({});
  EXPECT_EQ(proven(), "kill");
}

TEST_F(CauseTest, ItsEntryExcusesTheSymptomOnlyAfterTheTrigger) {
  add(3, {leaving(FileHarm::kZeros)}, true);
  add(12, {leaving(FileHarm::kTorn)}, false);
  add_control({kPowerLoss});
  EXPECT_EQ(proven(), "power-loss that leaves zeros in wal/*");
  KnownFailures known = proposed();
  EXPECT_TRUE(is_known(runs_[0].findings[0], runs_[0], known));
  add(1, {leaving(FileHarm::kTorn)}, true);
  EXPECT_FALSE(is_known(runs_.back().findings[0], runs_.back(), known));
  known.entries[0].max_keys = 2;
  runs_[0].findings[0].keys = 3;
  EXPECT_FALSE(is_known(runs_[0].findings[0], runs_[0], known));
}

TEST_F(CauseTest, AnEntryDoesNotExcuseFarMoreKeysThanItsFailureHarmed) {
  add(2, {kKill}, true);
  EXPECT_EQ(proposed().entries.at(0).max_keys, 0);
  runs_[1].findings[0].keys = 8;
  const KnownFailures known = proposed();
  const auto excuses = [&](int64_t keys) {
    runs_[0].findings[0].keys = keys;
    return is_known(runs_[0].findings[0], runs_[0], known);
  };
  EXPECT_TRUE(excuses(40));
  EXPECT_FALSE(excuses(41));
}

TEST(LeftOut, IsAGapUnlessAKnownFailureHasThatTrigger) {
  const Trigger power_loss{standard_fault(FaultEffect::kPowerLoss)};
  const Obligations obligations{.guarantees = {{.guarantee = Guarantee::kCommitBeforeAck,
                                                .checks = {"durable"},
                                                .faults = {FaultEffect::kPowerLoss}}}};
  RunEvidence run = testing_evidence::passing();
  run.faults = {kKill};
  run.purpose.avoided = {power_loss};
  run.purpose.left_out = {power_loss.item};
  KnownFailures known{{{.fingerprint = "a", .triggers = {power_loss}}}};
  const Assessment listed = assess(obligations, {&run, 1}, known);
  EXPECT_EQ(listed.actual.verdict, Status::kVacuous);
  EXPECT_EQ(listed.apart_from_known.verdict, Status::kValid);
  EXPECT_THAT(listed.actual.reservations(),
              testing::Contains(testing::HasSubstr("power-loss (left out to avoid a failure)")));
  EXPECT_THAT(listed.apart_from_known.reservations(), testing::IsEmpty());

  Obligations more = obligations;
  more.guarantees[0].faults.push_back(FaultEffect::kPause);
  const UntestableFaults no_pauses{{{FaultEffect::kPause, "no signals"}}, {"pause"}};
  EXPECT_THAT(assess(more, {&run, 1}, known, no_pauses).apart_from_known.reservations(),
              testing::Contains(testing::HasSubstr("pause (not possible here)")));

  known.entries[0].expired = true;
  EXPECT_EQ(assess(obligations, {&run, 1}, known).apart_from_known.verdict, Status::kVacuous);
}

}  // namespace
}  // namespace assay::cause_test
