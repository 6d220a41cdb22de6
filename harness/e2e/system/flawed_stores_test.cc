// A small described store with flaws that must not pass (testdata/flawed/store.py).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>

#include "harness/e2e/program.h"
#include "targets/testing_prerequisites.h"

namespace assay::e2e {
namespace {

struct FlawedCase {
  const char* name;
  std::string command;
  int exit_code;
  const char* pattern;  // in the output
};

const std::string kCertifyFlawed = "certify --target=./s.json ";
const std::string kCertifyAction =
    "certify --target=./actions.json --profile=./short-cover.json --case=cover.";
const std::string kRunFlawed = "run --nodes=3 --rate=150 ";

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
    {"DetachedServer", kRunFlawed + "--target=./detached.json --time-limit=3s --nemesis=pause", 4,
     "pause: took effect 0"},
    {"BackupWipes", kCertifyAction + "backup --set=s.flaw=backup-wipes", 1,
     "tested:.* action backup"},
    {"SigtermWipes", kCertifyAction + "restart --set=s.flaw=stop-wipes", 1,
     "tested:.* action restart"},
};

const FlawedCase kSlowFlaws[] = {
    {"None", kCertifyFlawed + "--profile=./tiny.json", 0, "guarantees held"},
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
    {"UntestedBackup", "certify --target=./actions.json --profile=./tiny.json", 0,
     "VALID: [^\n]*untested: operation delete[^\n]*action backup"},
    {"UnreadableKeys", kCertifyFlawed + "--profile=./restart.json --set=s.flaw=unreadable", 3,
     "BLOCKED +Commit before"},
    {"DeafReplica", kCertifyFlawed + "--profile=./tiny.json --set=s.flaw=deaf", 3,
     "BLOCKED +Convergence"},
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
     0, "did not reach.*store.db"},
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
