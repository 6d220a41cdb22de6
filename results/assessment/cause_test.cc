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

TEST_F(CauseTest, NeedsRunsWithoutTheTrigger) {
  add(4, {kPause, kKill}, true);
  EXPECT_EQ(proven(), "");
  add(13, {kPause}, false);
  EXPECT_EQ(proven(), "restart") << "no run has told a kill from an orderly restart";
  add(8, {kRestart}, false);
  EXPECT_EQ(proven(), "kill");
}

TEST_F(CauseTest, ALikelyTriggerIsNeitherReportedNorProposed) {
  add(2, {kPause}, true);
  add(1, {kPause}, false);
  add(1, {}, false);
  EXPECT_EQ(proven(), "");
  EXPECT_EQ(triggers_text(proposed().triggers()), "");
}

TEST_F(CauseTest, AFailureThatNeverRepeatedGetsNoTriggerInItsEntry) {
  add(1, {kPause}, true);
  add(200, {}, false);
  add(1, {}, false);
  EXPECT_EQ(triggers_text(proposed().triggers()), "");
  add(1, {kPause}, true);
  EXPECT_EQ(triggers_text(proposed().triggers()), "pause");
}

TEST_F(CauseTest, NoEntryListsTheFingerprintOfAnotherFailure) {
  add(2, {kPause}, true);
  const RunFinding crash = runs_[0].findings[0];
  runs_[0].findings.push_back({.fingerprint = crash.fingerprint,
                               .consequence = true,
                               .check = "workload/ttl",
                               .own_fingerprint = "workload/ttl"});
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
  add(1, {kPause}, false);
  EXPECT_EQ(proven(), "");
}

TEST_F(CauseTest, IsNoFaultThatCameAfterTheFailure) {
  add(4, {kKill}, true);
  add(12, {kPause}, false);
  add(1, {}, false);
  runs_[1].faults[0].first = seconds(3);
  EXPECT_EQ(proven(), "");
}

TEST_F(CauseTest, APowerLossIsAlsoAKill) {
  add(2, {kKill}, true);
  add(2, {kPowerLoss}, true);
  add(12, {kRestart}, false);
  add(1, {}, false);
  EXPECT_EQ(proven(), "kill");
}

TEST_F(CauseTest, ItsEntryExcusesTheSymptomOnlyAfterTheTrigger) {
  add(3, {leaving(FileHarm::kZeros)}, true);
  add(12, {leaving(FileHarm::kTorn)}, false);
  add(1, {kPowerLoss}, false);
  EXPECT_EQ(proven(), "power-loss that leaves zeros in wal/*");
  KnownFailures known = proposed();
  EXPECT_TRUE(is_known(runs_[0].findings[0], runs_[0], known));
  add(1, {leaving(FileHarm::kTorn)}, true);
  EXPECT_FALSE(is_known(runs_.back().findings[0], runs_.back(), known));
  known.entries[0].max_keys = 2;
  runs_[0].findings[0].keys = 3;
  EXPECT_FALSE(is_known(runs_[0].findings[0], runs_[0], known));
}

TEST_F(CauseTest, AnEntryDoesNotExcuseMoreKeysThanItsFailureHarmed) {
  add(2, {kKill}, true);
  EXPECT_EQ(proposed().entries.at(0).max_keys, 0);
  runs_[1].findings[0].keys = 8;
  const KnownFailures known = proposed();
  const auto excuses = [&](int64_t keys) {
    runs_[0].findings[0].keys = keys;
    return is_known(runs_[0].findings[0], runs_[0], known);
  };
  EXPECT_TRUE(excuses(8));
  EXPECT_FALSE(excuses(9));
}

class LeftOut : public testing::Test {
 protected:
  Conclusion conclusion(const Trigger& trigger, const ItemSet& left_out,
                        const std::set<std::string>& allowed = {}) {
    run_.purpose.avoided = {trigger};
    run_.purpose.left_out = left_out;
    const KnownFailures known{
        {{.fingerprint = "a", .expired = is_expired_, .triggers = {trigger}}}};
    return assess(obligations_, {&run_, 1}, known, {.allowed = allowed}, inventory_)
        .apart_from_known;
  }

  const Trigger power_loss_{standard_fault(FaultEffect::kPowerLoss)};
  const Obligations obligations_{.guarantees = {{.guarantee = Guarantee::kCommitBeforeAck,
                                                 .checks = {"durable"},
                                                 .faults = {FaultEffect::kPowerLoss}}}};
  RunEvidence run_ = testing_evidence::passing();
  Inventory inventory_;
  bool is_expired_ = false;
};

TEST_F(LeftOut, ARequiredFaultIsAGapThatNeedsItsName) {
  run_.faults = {kKill};
  const Conclusion open = conclusion(power_loss_, {power_loss_.item});
  EXPECT_EQ(open.verdict, Status::kVacuous);
  EXPECT_THAT(open.reason, testing::HasSubstr("--allow-untested power-loss accepts that"));
  const Conclusion named = conclusion(power_loss_, {power_loss_.item}, {"power-loss"});
  EXPECT_EQ(named.verdict, Status::kValid);
  EXPECT_THAT(named.gaps(),
              testing::Contains(testing::HasSubstr("power-loss (left out to avoid a failure)")));
}

TEST_F(LeftOut, SoIsAnActionOrOperationOfAnyProfile) {
  for (const ItemId& id : {ItemId{ItemKind::kAction, "backup"}, {ItemKind::kOperation, "cas"}})
    for (const bool binding : {false, true}) {
      inventory_ = {{{.id = id, .declared = true}}, binding};
      EXPECT_EQ(conclusion({id}, {id}).verdict, Status::kVacuous);
      EXPECT_EQ(conclusion({id}, {id}, {id.name}).verdict, Status::kValid);
      EXPECT_THAT(conclusion({id}, {id}, {id.name}).gaps(), testing::SizeIs(1));
    }
}

TEST_F(LeftOut, AnOutcomeForSomeFilesIsNoGapWhileItIsListed) {
  const Trigger zeros{power_loss_.item, false, "wal/*", FileHarm::kZeros};
  EXPECT_EQ(conclusion(zeros, {}).verdict, Status::kValid);
  EXPECT_THAT(conclusion(zeros, {}).gaps(), testing::IsEmpty());
  is_expired_ = true;
  EXPECT_EQ(conclusion(zeros, {}).verdict, Status::kVacuous);
}

}  // namespace
}  // namespace assay::cause_test
