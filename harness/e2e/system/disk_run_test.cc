// Power loss, crash points and damaged files, on stores with known ways of using their disk.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstddef>
#include <fstream>
#include <iterator>

#include "checkers/base/formatting.h"
#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class DiskRun : public testing::Test {
 protected:
  void SetUp() override { ASSAY_SKIP_IF(prerequisites::missing_fuse()); }

  Ended run_with(std::vector<std::string> options) const {
    options.insert(options.begin(), {"run", "--seed", "1", "--out", scratch_.path()});
    return e2e::run(assay(std::move(options)));
  }

  Ended run_store(const std::string& mode, std::vector<std::string> options) const {
    const std::string description = scratch_.path() + "/store.json";
    std::ofstream(description) << fmt::format(
        R"({{"name": "store", "nodes_max": 1, "ops": ["read", "write", "cas", "delete"],
            "claims": {{"read": "linearizable", "durable": "sync"}},
            "client": {{"command": ["python3", "{0}/harness/e2e/testdata/flawed/client.py"],
                        "concurrent": true}},
            "start": ["python3", "{0}/harness/e2e/testing_disk_store.py",
                      "{{address}}:{{client_port}}", "{{folder}}/data", "{1}"]}})",
        source_dir(), mode);
    options.insert(options.end(), {"--target", description, "--nodes", "1", "--time-limit", "2s",
                                   "--rate", "300", "--fail-fast"});
    return run_with(std::move(options));
  }

  std::string latest(const std::string& file) const {
    return text_of_file(scratch_.path() + "/latest/" + file);
  }

  ScratchFolder scratch_;
};

void refuse_seccomp() {
  sock_filter steps[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                         BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_seccomp, 0, 1),
                         BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
                         BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  const sock_fprog filter{std::size(steps), steps};
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter);
}

TEST_F(DiskRun, ADiskThatCannotSeeEverySyncLosesNoPower) {
  for (const char* fault : {"power-loss", "power-loss-point"}) {
    Launch launch = assay({"run", "--nodes=1", "--nemesis", fault, "--out", scratch_.path()});
    launch.before_exec = refuse_seccomp;
    const Ended ended = run(launch);
    EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
    EXPECT_THAT(ended.err, testing::HasSubstr("needs seccomp"));
  }
}

TEST_F(DiskRun, AStoreThatUsesSyncfsLosesNothing) {
  const Ended ended = run_store("syncfs", {"--nemesis", "power-loss", "--min-faults", "2"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(DiskRun, AFileBesideTheDataDirectoryVoidsAPowerLossAlsoWithoutScratch) {
  const Ended ended = run_store("outside", {"--nemesis", "power-loss"});
  EXPECT_EQ(ended.code, 4) << ended.out << ended.err;
  EXPECT_THAT(ended.out, testing::ContainsRegex("writes.*outside.*/index"));
}

TEST_F(DiskRun, AStoreThatRewritesInPlaceLosesItsState) {
  const Ended ended = run_store("truncate", {"--nemesis", "power-loss", "--min-faults", "40"});
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(latest("history.jsonl"), testing::HasSubstr("its truncation survived"));
  EXPECT_THAT(latest("summary.md"), testing::HasSubstr("power-loss.filesystem=ext4"));
}

TEST_F(DiskRun, AGroupCommitMustNotCountWritesDuringItsSync) {
  for (const auto& [mode, faults, code] :
       {std::tuple("group", "2", 0), std::tuple("group-late", "40", 1)}) {
    const Ended ended =
        run_store(mode, {"--nemesis", "power-loss", "--min-faults", faults, "--workload", "churn",
                         "--concurrency", "16", "--set", "power-loss.overlap_ms=20"});
    EXPECT_EQ(ended.code, code) << mode << ended.out << ended.err;
  }
}

TEST_F(DiskRun, ARealFileSystemLosesOnlyWhatWasNotSynced) {
  ASSAY_SKIP_IF(prerequisites::missing_loop_disk());
  for (const auto& [mode, code] : {std::pair("fsync", 0), std::pair("no-sync", 1)}) {
    const Ended ended = run_store(mode, {"--nemesis", "power-loss", "--min-faults", "2", "--set",
                                         "power-loss.filesystem=ext4"});
    EXPECT_EQ(ended.code, code) << mode << ended.out << ended.err;
  }
}

TEST_F(DiskRun, ANamedCrashPointIsRepeated) {
  const std::string point = "after truncate state following sync state";
  const Ended ended = run_store("truncate", {"--nemesis", "crash-point", "--min-faults", "5",
                                             "--set", "crash-point.at=" + point});
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(latest("history.jsonl"), testing::HasSubstr("n1: crashed " + point));
  EXPECT_THAT(ended.out, testing::HasSubstr("--set 'crash-point.at="));
  EXPECT_THAT(latest("summary.md"), testing::HasSubstr("n1 " + point));
}

TEST_F(DiskRun, ACrashPointThatNeverComesIsVacuous) {
  const Ended ended = run_store("fsync", {"--nemesis", "crash-point", "--max-faults", "1", "--set",
                                          "crash-point.at=after rename state following start"});
  EXPECT_EQ(ended.code, 4) << ended.out << ended.err;
}

TEST_F(DiskRun, TheBundledStoreSurvivesCrashPointsAndCountsThem) {
  const Ended ended = run_with({"--nemesis", "power-loss-point,crash-point", "--nodes", "3",
                                "--stress", "--rate", "300", "--time-limit", "3s"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(latest("verdict.json"), testing::ContainsRegex("[1-9][0-9]* of [0-9]+ crash points"));
  EXPECT_THAT(latest("history.jsonl"), testing::ContainsRegex("crashed [^;\"]* following start"));
}

TEST_F(DiskRun, TheBundledStoreSurvivesFailedCallsAndCountsThem) {
  const Ended ended = run_with({"--nemesis", "disk-error-point,power-loss,partition", "--episodes",
                                "disk-error-point+all", "--sequences", "none", "--nodes", "3",
                                "--stress", "--rate", "300", "--time-limit", "3s"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(latest("verdict.json"), testing::ContainsRegex("[1-9][0-9]* of [0-9]+ failed calls"));
  EXPECT_THAT(latest("history.jsonl"), testing::AllOf(testing::HasSubstr("failed lasting sync"),
                                                      testing::HasSubstr("+laggards")));
}

TEST_F(DiskRun, MistakesInTheOptionsAreRefused) {
  const std::pair<std::vector<std::string>, const char*> mistakes[] = {
      {{"--nemesis", "power-loss,disk-full", "--set", "power-loss.filesystem=ext4"},
       "expected faults that use one file system, found power-loss on ext4 and disk-full on fuse"},
      {{"--nemesis", "power-loss", "--backend", "sim", "--set", "power-loss.filesystem=xfs"},
       "expected fuse with --backend sim"},
      {{"--nemesis", "corruption", "--backend", "sim", "--set", "corruption.damage=zero"},
       "the simulator only flips bits in logs"},
      {{"--nemesis", "crash-point", "--set", "crash-point.at=sync"}, "expected a crash point"},
      {{"--nemesis", "crash-point", "--set", "crash-point.at=before rename a"},
       "expected a crash point"}};
  for (const auto& [options, complaint] : mistakes) {
    const Ended ended = run_with(options);
    EXPECT_EQ(ended.code, 254) << complaint;
    EXPECT_THAT(ended.err, testing::HasSubstr(complaint));
  }
}

}  // namespace
}  // namespace assay::e2e
