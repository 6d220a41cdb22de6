// Membership changes and upgrades on real etcd, and the published bugs of docs/findings.md.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "harness/e2e/system/testing_races.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

const std::string kFindingSpecs = source_dir() + "/targets/adapters/examples/findings/";

class EtcdFaults : public testing::Test {
 protected:
  void SetUp() override { ASSAY_SKIP_IF(prerequisites::missing_program("etcd")); }

  Ended run_on(const std::string& target, std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {"run", "--target", target, "--nodes", "3", "--rate", "300",
                                         "--seed", "1", "--out", scratch_.path()});
    // A member sometimes panics as it is removed (etcd-io/etcd#21966).
    arguments.insert(arguments.end(), {"--known-failures", std::string(kFindingSpecs) +
                                                               "etcd-removed-member.known.json"});
    return e2e::run(assay(std::move(arguments)));
  }
  std::string of_run(const std::string& file) const {
    return text_of_file(scratch_.path() + "/latest/" + file);
  }
  void expect_valid_with_a_new_member(const Ended& ended) const {
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
    EXPECT_THAT(of_run("history.jsonl"), testing::HasSubstr("joined with no data"));
  }

  ScratchFolder scratch_;
};

TEST_F(EtcdFaults, TheLeaderIsRemovedAndJoinsAgain) {
  expect_valid_with_a_new_member(
      run_on("etcd", {"--nemesis", "membership:remove-leader", "--time-limit", "2s"}));
  EXPECT_THAT(of_run("history.jsonl"), testing::ContainsRegex(R"("members":\["n.","n."\])"));
}

TEST_F(EtcdFaults, ADescriptionChangesMembersUnderPartitions) {
  expect_valid_with_a_new_member(
      run_on(source_dir() + "/targets/adapters/examples/etcd/etcd.json",
             {"--nemesis", "membership,partition", "--sequences",
              "partition-during-reconfiguration", "--min-faults", "3", "--time-limit", "5s"}));
}

TEST_F(EtcdFaults, ADescriptionChangesMembersDownToOne) {
  expect_valid_with_a_new_member(run_on(
      source_dir() + "/targets/adapters/examples/etcd/etcd.json",
      {"--nemesis", "membership:shrink", "--set", "membership.remaining=1", "--time-limit", "2s"}));
  EXPECT_THAT(of_run("history.jsonl"), testing::ContainsRegex(R"("members":\["n."\])"));
}

TEST_F(EtcdFaults, AnUpgradeRestartsEveryNodeWithTheNewSetting) {
  const Ended ended = run_on("etcd", {"--nemesis", "upgrade", "--set",
                                      "upgrade.snapshot-count=4321", "--time-limit", "2s"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  for (const char* log : {"nodes/n1/node.log", "nodes/n2/node.log", "nodes/n3/node.log"})
    EXPECT_THAT(of_run(log), testing::HasSubstr(R"("snapshot-count":4321)")) << log;
}

class EtcdFindings : public EtcdFaults {
 protected:
  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
    if (!e2e::run({.argv = {"/bin/sh", "-c", "etcd --version"}})
             .out.starts_with("etcd Version: 3.4.23"))
      GTEST_SKIP() << "requires etcd 3.4.23, which has all of these bugs";
  }
  // The rates are those of the findings' reports.
  void expect_finding(const std::string& spec, RaceRate rate, const std::string& symptom) const {
    const Ended ended = run_until_race(rate, [&](const std::string& seed) {
      return e2e::run(
          assay({"run", kFindingSpecs + spec, "--seed", seed, "--out", scratch_.path()}));
    });
    EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
    EXPECT_THAT(of_run("verdict.json"), testing::ContainsRegex(symptom));
  }
};

TEST_F(EtcdFindings, AWatchFromACompactedDeletionLosesIt) {
  expect_finding("etcd-compacted-deletion.json", {5, 5}, "missing: revision [0-9]+ delete");
}

TEST_F(EtcdFindings, ARequestedProgressNotificationOvertakesEvents) {
  expect_finding("etcd-progress-request.json", {5, 5}, "premature progress notification");
}

TEST_F(EtcdFindings, ASnapshotRepeatsWatchEvents) {
  expect_finding("etcd-watch-snapshot.json", {1, 1}, "duplicate watch event");
}

TEST_F(EtcdFindings, LateAcknowledgementsReleaseAStaleRead) {
  expect_finding("etcd-late-acknowledgements.json", {5, 5}, "stale read");
}

TEST_F(EtcdFindings, AnEarlyPowerLossKeepsAMemberFromStarting) {
  ASSAY_SKIP_IF(prerequisites::missing_fuse());
  expect_finding("etcd-unsynced-directories.json", {5, 5}, "has already been bootstrapped");
}

TEST_F(EtcdFindings, AFailedSyncLeavesAHoleInTheLog) {
  expect_finding("etcd-failed-sync.json", {1, 1}, "is out of range");
}

}  // namespace
}  // namespace assay::e2e
