// Backups, views and soaks of a small described store with flaws (testdata/aged/store.py).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <sstream>

#include "harness/e2e/program.h"

namespace assay::e2e {
namespace {

using testing::HasSubstr;

Launch with_aged_store(const std::string& command) {
  std::istringstream words(command);
  Launch launch = assay({std::istream_iterator<std::string>(words), {}});
  launch.folder = source_dir() + "/harness/e2e/testdata/aged";
  return launch;
}

Launch aged_run(const std::string& options, const ScratchFolder& out) {
  return with_aged_store(
      "run --target=./s.json --nodes=1 --seed=1 --rate=100 --sequences=none --out=" + out.path() +
      " " + options);
}

// Without the line breaks of the terminal.
std::string words_of(const std::string& text) {
  std::istringstream words(text);
  std::string line;
  for (std::string word; words >> word;) line += word + " ";
  return line;
}

TEST(AgedSuites, ARestoreBootstrapsAGroupWhileALaterOneIsStillDown) {
  const ScratchFolder out;
  const Ended ended = run(with_aged_store(
      "run --target=./staged.json --seed=1 --rate=100 --time-limit=1s --nemesis=backup --out=" +
      out.path()));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(words_of(ended.out), HasSubstr("holds the preloaded keys and accepts writes"));
}

struct AgedCase {
  const char* name;
  const char* options;
  int exit_code;
  const char* pattern;  // in the output
};

class AgedStores : public testing::TestWithParam<AgedCase> {};

TEST_P(AgedStores, GetTheRightVerdictAlsoFromTheHistory) {
  const ScratchFolder out;
  const Ended ended = run(aged_run(GetParam().options, out), std::chrono::seconds(500));
  EXPECT_EQ(ended.code, GetParam().exit_code) << ended.out << ended.err;
  EXPECT_THAT(words_of(ended.out + ended.err), testing::ContainsRegex(GetParam().pattern));
  // A missed requirement (5) is no verdict, and `check` is given none.
  EXPECT_EQ(run(assay({"check", out.path() + "/latest"})).code,
            GetParam().exit_code == 5 ? 0 : GetParam().exit_code);
}

const AgedCase kQuickAgedCases[] = {
    {"BackupSkipsCas", "--time-limit=1s --nemesis=backup --set=s.flaw=backup-skips-cas", 1,
     "holds .*into nodes/n./.backups/.*restored into a new cluster.*restore/backup/lost"},
};

const AgedCase kSlowAgedCases[] = {
    {"None", "--time-limit=2s --nemesis=backup", 0,
     "holds the preloaded keys and accepts writes.*Verdict: VALID[.]"},
    {"BackupCutsLargeValues",
     "--time-limit=2s --nemesis=backup --workload=churn --vary-values "
     "--set=s.flaw=backup-cuts-values",
     1, "restore/backup/unwritten"},
    {"ImportSticks", "--time-limit=2s --nemesis=kill --fill=512 --set=s.flaw=import-stuck", 3,
     "served no load.*failed requests: .*load"},
    {"RestoredStoreCreatesNoKey",
     "--time-limit=2s --nemesis=backup --set=s.flaw=restored-refuses-new", 3,
     "restore/backup/unserved"},
    {"RestoredStoreDropsWrites",
     "--time-limit=2s --nemesis=backup --set=s.flaw=restored-drops-writes", 1,
     "restore/backup/failed"},
    {"RestoredFeedIsDead", "--time-limit=2s --nemesis=backup --set=s.flaw=restored-feed-dead", 4,
     "feed did not come back.*with gaps"},
    {"DeletedKeysReturn",
     "--time-limit=2s --soak=30s --fill=64 --nemesis=pause --set=s.flaw=graves-rise", 1,
     "of the key s1-k.*deleted it"},
    {"OnlySingleReadsFail", "--time-limit=2s --nemesis=kill --fill=10000 --set=s.flaw=bloom", 1,
     "the read on n1 returned no key"},
    {"ALeakBetweenRestarts",
     "--time-limit=10s --soak=4m --fill=64 --nemesis=pause,kill --require=growth<=0 "
     "--set=s.flaw=leak",
     5, "growth<=0: MISSED"},
    {"TheLastActionWipes", "--time-limit=1s --nemesis=reindex,kill --set=s.flaw=reindex-wipes", 1,
     "no key"},
    {"TheLastActionWipesWithoutAFill",
     "--time-limit=1s --nemesis=reindex,kill --fill=0 --set=s.flaw=reindex-wipes", 1, "read null"},
    {"ABackupIsNotRestored",
     "--time-limit=2s --nemesis=backup --min-faults=3 --set=s.flaw=first-backup-empty", 0,
     "not restored, and so not checked: [1-9]"},
    {"AKnownLossExcusesNoEmptyBackup",
     "--time-limit=2s --nemesis=backup --known-failures=known.json --set=s.flaw=backup-empty", 1,
     "restore/backup/empty"},
    {"AFeedRepeatsARow", "--time-limit=3s --nemesis=none --fill=512 --set=s.flaw=feed-twice", 0,
     "Verdict: VALID[.]"},
    {"AStuckActionIsNamed",
     "--time-limit=3s --nemesis=reindex,kill --episodes=reindex+kill --set=s.flaw=reindex-stuck", 3,
     "calling reindex again, for up to [0-9]+ s"},
    {"AQuota", "--time-limit=2s --nemesis=none --fill=5000 --set=s.flaw=quota", 3,
     "BLOCKED: .*The store stopped accepting preloaded keys after 3,0"},
};

std::string name_of_aged_case(const testing::TestParamInfo<AgedCase>& info) {
  return info.param.name;
}

INSTANTIATE_TEST_SUITE_P(Quick, AgedStores, testing::ValuesIn(kQuickAgedCases), name_of_aged_case);
INSTANTIATE_TEST_SUITE_P(Slow, AgedStores, testing::ValuesIn(kSlowAgedCases), name_of_aged_case);

TEST(AgedSuites, ARestoreThatWasInterruptedDecidesNothing) {
  const ScratchFolder out;
  Program program(aged_run("--time-limit=1s --nemesis=backup --set=s.flaw=slow-restore", out));
  ASSERT_TRUE(program.wait_for(
      [](const Ended& so_far) {
        return so_far.err.find("restoring a backup") != std::string::npos;
      },
      std::chrono::seconds(60)));
  program.signal(SIGINT);
  const Ended ended = program.wait();
  EXPECT_EQ(ended.code, 130) << ended.out;
  EXPECT_EQ(run(assay({"check", out.path() + "/latest"})).code, 2);
}

TEST(AgedSuites, NorDoesOneThatMaxTimeEnded) {
  const ScratchFolder out;
  const Ended ended =
      run(with_aged_store("certify --target=./s.json --seed=1 --profile=./backup.json "
                          "--max-time=25s --set=s.flaw=slow-restore --out=" +
                          out.path()));
  EXPECT_EQ(ended.code, 4) << ended.out;
  EXPECT_THAT(ended.out, HasSubstr("--max-time"));
}

TEST(AgedSuites, ASoakGoesOnPastAKnownFailureWhichItKeeps) {
  const ScratchFolder out;
  const std::string options = " --profile=./soak.json --set=s.flaw=index-skips-load";
  const Ended ended =
      run(with_aged_store("certify --target=./s.json --seed=1 --known-failures=known.json --out=" +
                          out.path() + options));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::string folder = std::filesystem::directory_iterator(out.path())->path();
  EXPECT_THAT(text_of_file(folder + "/summary.md"), testing::ContainsRegex("with 2,[0-9]+ keys"));
  const std::string verify = "verify " + out.path() + "/latest --strict" + options;
  EXPECT_EQ(run(with_aged_store(verify + " --known-failures=known.json")).code, 0);
  EXPECT_EQ(run(with_aged_store(verify)).code, 5);
}

TEST(AgedSuites, ASoakThatAFailureEndedIsAGapOnceThatIsKnown) {
  const ScratchFolder out;
  const std::string options = " --profile=./soak.json --set=s.flaw=index-skips-load";
  EXPECT_EQ(run(with_aged_store("certify --target=./s.json --seed=1 --control-time=0 --out=" +
                                out.path() + options))
                .code,
            1);
  const Ended verified = run(with_aged_store(
      "verify " + out.path() + "/latest --strict --known-failures=known.json" + options));
  EXPECT_NE(verified.code, 0);
  EXPECT_THAT(words_of(verified.out + verified.err), HasSubstr("the soak of 30s stopped after"));
}

}  // namespace
}  // namespace assay::e2e
