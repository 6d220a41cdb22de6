// A small described store with flaws that must not pass (testdata/flawed/store.py).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>

#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

struct FlawedCase {
  const char* name;
  std::string command;
  int exit_code;
  const char* pattern;  // in the output
};

const std::string kCertifyFlawed = "certify -v --control-time=0 --target=./s.json ";
const std::string kCertifyAction =
    "certify -v --control-time=0 --target=./actions.json --profile=./short-cover.json "
    "--case=cover.";
const std::string kRunFlawed = "run --nodes=3 --rate=150 ";
const std::string kRunTask =
    "run --nodes=1 --rate=150 --time-limit=3s --sequences=none --target=./tasks.json --nemesis=";
const std::string kRunSources =
    "run --nodes=1 --rate=150 --time-limit=3s --nemesis=none --target=./sources.json ";

class FlawedStores : public testing::TestWithParam<FlawedCase> {};

TEST_P(FlawedStores, GetTheRightVerdict) {
  ASSAY_SKIP_IF(prerequisites::missing_fuse());
  const ScratchFolder out;
  std::istringstream words(GetParam().command + " --seed=1 --out=" + out.path());
  Launch launch = assay({std::istream_iterator<std::string>(words), {}});
  launch.folder = source_dir() + "/harness/e2e/testdata/flawed";
  const Ended ended = run(launch);
  EXPECT_EQ(ended.code, GetParam().exit_code) << ended.out << ended.err;
  EXPECT_THAT(ended.out + ended.err, testing::ContainsRegex(GetParam().pattern));
}

const FlawedCase kQuickFlaws[] = {
    {"SanitizerReport",
     kRunFlawed + "--target=./s.json --time-limit=3s --nemesis=none --set=s.flaw=race", 1,
     "ThreadSanitizer"},
    {"FailedAssertion",
     kRunFlawed + "--target=./s.json --time-limit=3s --nemesis=none --set=s.flaw=assert", 1,
     "assertion failed: the log is whole"},
    {"UnflushedAssertion", kRunTask + "none --set=s.flaw=unflushed", 1,
     "assertion failed: the log is whole"},
    {"LossInANumberedLog", kRunSources + "--set=s.flaw=own-log", 1, "lost a record"},
    {"NamesThatMatchNothing", kRunSources + "--code-coverage", 4,
     "server-.*libsqlite4.*with gaps.*panik.*panic"},
    {"CrashInShutdown", kRunTask + "restart --max-faults=1 --set=s.flaw=stop-segv", 1,
     "orderly.*shutdown"},
    {"ActionThatRunsOnce", kRunTask + "migrate,kill --episodes=migrate+kill", 0,
     "Verdict: VALID[.]"},
    {"DetachedServer", kRunFlawed + "--target=./detached.json --time-limit=3s --nemesis=pause", 4,
     "pause: took effect 0"},
    {"BackupWipes", kCertifyAction + "backup --set=s.flaw=backup-wipes", 1,
     "tested:.* action backup"},
    {"SigtermWipes", kCertifyAction + "restart --set=s.flaw=stop-wipes", 1,
     "tested:.* action restart"},
};

const FlawedCase kSlowFlaws[] = {
    {"None", kCertifyFlawed + "--profile=./tiny.json", 0, "guarantees held"},
    {"StuckAction",
     kRunTask + "compact,kill --episodes=compact+kill --min-faults=8 --set=s.flaw=stuck-task", 3,
     "compact did not work again"},
    {"StuckActionThatRunsOnce",
     kRunTask + "migrate,kill --episodes=migrate+kill --set=s.flaw=stuck-task", 3,
     "migrate did not work"},
    {"InterruptedAction", kRunTask + "compact,kill --episodes=compact+kill --min-faults=8", 0,
     "Verdict: VALID[.]"},
    {"EmptyBackup", kRunTask + "empty-backup --max-faults=1", 1, "verify.*failed"},
    {"ActionInTheBackground", kRunTask + "background --max-faults=1", 0, "Verdict: VALID[.]"},
    {"ActionThatMayRunOnce", kRunTask + "format,kill --episodes=format", 4, "actions.format.once"},
    {"SlowRebuild",
     kRunFlawed + "--target=./tasks.json --time-limit=3s --nemesis=reseed:n3 --max-faults=1", 3,
     "rejoin_time"},
    {"SlowRebuildAsClaimed",
     kRunFlawed + "--target=./rejoin.json --time-limit=3s --nemesis=reseed:n3 --max-faults=1", 0,
     "Verdict: VALID[.]"},
    {"RebuildMeetsNoCorruption",
     kRunFlawed + "--target=./tasks.json --nemesis=reseed,corruption --episodes=reseed+corruption "
                  "--set=corruption.files=*",
     254, "--episodes.*reseed"},
    {"SlowAction", kRunTask + "slow --max-faults=1", 4, "actions.slow.within"},
    {"BlockingAction", kRunTask + "vacuum --max-faults=1", 4,
     "vacuum stopped the store.*with gaps"},
    {"AcceptedBlockingAction", kRunTask + "vacuum --max-faults=1 --expect=valid", 0, "with gaps"},
    {"NoFailoverFromAFailedDisk",
     "certify -v --control-time=0 --target=./disk-failover.json --case=cover.disk_failover", 3,
     "BLOCKED +Availability"},
    {"GapOfABlockingAction", kRunTask + "vacuum --max-faults=1 --require=write-gap<2s", 5,
     "MISSED"},
    {"BlockingOnlineAction", kRunTask + "online-vacuum --max-faults=1", 3,
     "No operation succeeded"},
    {"UpgradeWipes", kCertifyAction + "upgrade --set=upgrade.flaw=amnesia", 1,
     "tested:.* action upgrade"},
    {"SyncsAfterSigterm", kCertifyAction + "restart+power-loss --set=s.durable=sync", 4,
     "restart.power-loss: valid"},
    {"NoSyncsAfterSigterm",
     kCertifyAction + "restart+power-loss --set=s.durable=sync --set=s.flaw=stop-unsyncs", 1,
     "the store violates"},
    {"NoSyncsAfterBackup",
     kCertifyAction + "backup+power-loss --set=s.durable=sync --set=s.flaw=backup-unsyncs", 1,
     "the store violates"},
    {"LoudShutdown",
     kRunFlawed + "--target=./s.json --time-limit=3s --nemesis=restart:all --set=s.flaw=loud-stop",
     0, "VALID"},
    {"UntestedBackup", "certify -v --target=./actions.json --profile=./tiny.json", 0,
     "In full[^\n]*untested: operation delete[^\n]*action backup"},
    {"UnreadableKeys", kCertifyFlawed + "--profile=./restart.json --set=s.flaw=unreadable", 1,
     "INVALID +Commit before"},
    {"DeafReplica", kCertifyFlawed + "--profile=./tiny.json --set=s.flaw=deaf", 1,
     "INVALID +Convergence"},
    {"SpinningThreads", kCertifyFlawed + "--profile=./restart.json --set=s.flaw=spin+once", 3,
     "BLOCKED +Availability"},
    {"AmnesiaUnderPosixNames",
     kCertifyFlawed + "--profile=./posix.json --set=s.durable=sync --set=s.flaw=amnesia+once", 1,
     "the store violates"},
    {"LossBesideAKnownFailure",
     kRunFlawed + "--target=./log.json --time-limit=5s --nemesis=kill:all "
                  "--known-failures=known-duplicate.json --set=s.flaw=forget+duplicate",
     1, "log/lost"},
    {"AmnesiaOfThePrimary", kCertifyFlawed + "--profile=./tiny.json --set=s.flaw=amnesia", 1,
     "the store violates"},
    {"DataOutsideItsDirectory",
     kRunFlawed + "--target=./s.json --time-limit=5s --nemesis=power-loss:all --set=s.durable=sync "
                  "--set=s.flaw=outside",
     4, "writes.*outside.*store.db"},
    {"StallBesideAFlappingNode",
     kRunFlawed + "--target=./s.json --time-limit=14s --nemesis=kill:n3 --fault-duration=2s "
                  "--nemesis-interval=3s --set=s.flaw=stall",
     3, "No operation succeeded"},
    {"NoCompareAndSet", kCertifyFlawed + "--profile=./restart.json --set=s.flaw=cas-dies", 3,
     "no cas"},
    {"NodeWithoutWrites", kCertifyFlawed + "--profile=./tiny.json --set=s.flaw=n3-no-writes", 3,
     "n3 served no"},
};

std::string flaw_name(const testing::TestParamInfo<FlawedCase>& test) { return test.param.name; }
INSTANTIATE_TEST_SUITE_P(Quick, FlawedStores, testing::ValuesIn(kQuickFlaws), flaw_name);
INSTANTIATE_TEST_SUITE_P(Slow, FlawedStores, testing::ValuesIn(kSlowFlaws), flaw_name);

TEST(LeakSanitizer, IsNotTracedEvenIfOnlyALibraryIsToBeCovered) {
  const ScratchFolder scratch;
  std::filesystem::copy(source_dir() + "/harness/e2e/testdata/flawed", scratch.path());
  Launch build{.argv = {"/bin/sh", "-ec", R"(
    echo 'int execvp(const char*, char* const*); void __lsan_init(void) {}
          int main(int n, char** a) { return execvp(a[1], a + 1); }' | cc -x c - -o sanitized
    sed -i 's|"start": .|&"{bin}/sanitized", |' sources.json)"}};
  Launch launch = assay({"run", "--target=./sources.json", "--nodes=1", "--nemesis=none",
                         "--time-limit=1s", "--code-coverage"});
  build.folder = launch.folder = scratch.path();
  ASSERT_EQ(run(build).code, 0);
  const Ended ended = run(launch);
  EXPECT_THAT(ended.out + ended.err, testing::HasSubstr("LeakSanitizer"));
}

TEST(Bisecting, TestsNoOtherCheckoutAndSkipsABuildWithoutASetting) {
  const ScratchFolder scratch;
  for (const char* tree : {"/first", "/second"})
    std::filesystem::copy(source_dir() + "/harness/e2e/testdata/flawed", scratch.path() + tree);
  const auto expect = [&](const char* tree, const std::string& command, int code,
                          const char* text) {
    std::istringstream words(command);
    Launch launch = assay({std::istream_iterator<std::string>(words), {}});
    launch.folder = scratch.path() + tree;
    const Ended ended = run(launch);
    EXPECT_EQ(ended.code, code) << command;
    EXPECT_THAT(ended.out + ended.err, testing::HasSubstr(text));
  };
  expect("/first",
         kRunFlawed + "--target=./s.json --time-limit=3s --nemesis=none --set=s.flaw=race", 1,
         "INVALID");
  const std::string rerun = "rerun --reproduce --times=1 --jobs=1 ../first/results/runs/latest";
  expect("/second", rerun, 254, "has its own ./s.json: expected --target");
  expect("/second", rerun + " --target=./s.json", 1,
         "second/s.json; changed since the original run: none");
  expect("/first", rerun + " --set=s.mistyped=1", 254, "s.mistyped");
  expect("/first", rerun + " --set=malformed", 254, "--set");
  const std::string older = scratch.path() + "/second/s.json";
  const std::string text =
      std::regex_replace(text_of_file(older), std::regex(R"(\bflaw\b)"), "bug");
  std::ofstream(older) << text;
  expect("/second", rerun + " --target=./s.json", 125, "s.flaw");
}

TEST(Planning, AStoreWithGroupsNamesItsMissingServer) {
  const Ended ended = run(assay(
      {"certify", "--target=valkey-cluster", "--plan", "--set=valkey-cluster.program=absent"}));
  EXPECT_EQ(ended.code, 255);
  EXPECT_THAT(ended.err, testing::HasSubstr("absent not found in PATH"));
}

}  // namespace
}  // namespace assay::e2e
