#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/testing/testing_paths.h"
#include "results/assessment/findings.h"
#include "results/files/files.h"
#include "results/index/page.h"
#include "results/index/suites.h"
#include "results/index/trends.h"
#include "results/stored/store.h"
#include "results/testing/temp_folder.h"
#include "results/testing/testing_chromium.h"

namespace assay {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class IndexScan : public ::testing::Test {
 protected:
  // A copy of a valid run of release 0.1.0, with its history cut short.
  RunFolder add_run(const std::string& name, const std::optional<Verdict>& verdict = {}) {
    const std::string path = root_ / ("runs/" + name);
    std::filesystem::create_directories(path + "/nodes");
    std::filesystem::copy(source_dir() + "/results/index/testdata/released_run", path);
    RunFolder run = *RunFolder::open(path, "");
    EXPECT_TRUE(!verdict || run.write_verdict(*verdict, History()).ok());
    return run;
  }
  // `members` are further members of certificate.json.
  void add_certificate(const std::string& folder, const std::string& word, const std::string& run,
                       const std::string& members) {
    std::filesystem::create_directories(root_ / folder);
    const std::string text = fmt::format(
        R"({{"format": "assay-certificate", "version": 1, "word": "{}", "sentence": "", "seed": 1,
        "target": "raft", "profile": "quick", "contract": "strong", "clauses": [], {}, "cells": [
        {{"id": "case", "key": "", "target": "raft", "workload": "", "faults": "", "word": "valid",
        "run_folder": "{}", "history_hash": ""}}]}})",
        word, members, run);
    ASSERT_TRUE(write_file(root_ / (folder + "/certificate.json"), text).ok());
  }
  ResultIndex scan() const { return *scan_results(root_.path()); }

  TempFolder root_;
};

TEST_F(IndexScan, ReadsAReleasedRunOnce) {
  add_run("a");
  ASSERT_TRUE(point_link(root_ / "runs/latest", "a").ok());
  const ResultIndex index = scan();
  ASSERT_EQ(index_summary(index), "0 certificates, 1 run: 1 valid");
  const IndexEntry& run = index.runs[0];
  EXPECT_EQ(run.folder, "runs/a");
  EXPECT_EQ(run.started, "2026-12-25T01:18:27Z");
  EXPECT_EQ(run.version, "aac2c2ee");
  EXPECT_THAT((std::vector{run.read_us, run.write_us, run.recovery_us}),
              ElementsAre(406, 1133, 553'000));
}

TEST_F(IndexScan, AVersionDoesNotDependOnTheOrderOfItsFiles) {
  for (const std::string hashes : {"ab", "ba", "ca"}) {
    const std::string path = add_run(hashes).spec_path();
    std::string text = *read_file(path);
    text.insert(text.find('[', text.find("binaries")) + 1,
                fmt::format(R"({{"name":"x","hash":"{}"}},{{"name":"y","hash":"{}"}},)", hashes[0],
                            hashes[1]));
    ASSERT_TRUE(write_file(path, text).ok());
  }
  const ResultIndex index = scan();
  EXPECT_EQ(index.runs.at(0).version, index.runs.at(1).version);
  EXPECT_NE(index.runs.at(0).version, index.runs.at(2).version);
}

TEST_F(IndexScan, ListsDamagedAndUnfinishedFolders) {
  std::filesystem::resize_file(add_run("torn").verdict_path(), 500);
  std::filesystem::remove(add_run("no-history").history_path());
  std::filesystem::remove(add_run("no-spec").spec_path());
  std::filesystem::remove(add_run("killed").verdict_path());
  std::filesystem::create_directory(root_ / "runs/20260102T150405Z-empty");
  ASSERT_TRUE(add_run("pruned").prune("sha256:0").ok());
  ASSERT_TRUE(add_run("compressed").compress_history().ok());
  add_run("failed", Verdict{.name = "run", .safety = Safety::kUnknown});
  ASSERT_TRUE(append_index(root_ / "runs", {.folder = "failed", .verdict = "failed"}).ok());
  ASSERT_TRUE(write_file(root_ / "certificate.json", R"({"word": "valid"})").ok());
  const ResultIndex index = scan();
  EXPECT_EQ(index_summary(index),
            "1 certificate, 8 runs: 2 valid, 1 failed, 1 unfinished, 4 damaged");
  EXPECT_EQ(index.certificates.at(0).state, EntryState::kDamaged);
  EXPECT_THAT(index_html(index), HasSubstr("2026-01-02T15:04:05Z"));
}

TEST_F(IndexScan, ANegativeControlIsNotAFailureOfTheStore) {
  Verdict invalid{.name = "run"};
  invalid.add({.name = "bank", .safety = Safety::kInvalid});
  add_run("bug", invalid);
  add_run("control", invalid);
  ASSERT_TRUE(
      write_file(root_ / "cells.jsonl", R"({"canary_of":"H1","run_folder":"runs/control"})").ok());
  for (const std::string& folder : {root_.path(), root_ / "runs/"}) {
    const ResultIndex index = *scan_results(folder);
    ASSERT_EQ(index_summary(index), "0 certificates, 2 runs: 1 invalid, 1 negative control");
    EXPECT_THAT(index.runs[0].fingerprints, ElementsAre(fingerprint(invalid)));
    EXPECT_TRUE(index.runs[1].fingerprints.empty());
    EXPECT_EQ(version_trends(index).at("raft").at(0).runs.at(EntryState::kInvalid), 1);
  }
}

TEST_F(IndexScan, SaysWhichFailuresAreKnown) {
  Verdict invalid{.name = "run"};
  invalid.add({.name = "bank", .safety = Safety::kInvalid});
  const std::string name = fingerprint(invalid);
  for (const char* run : {"a-in-suite", "b-single", "c-untriaged"}) add_run(run, invalid);
  add_certificate(".", "invalid", "runs/a-in-suite",
                  fmt::format(R"("failures": [{{"fingerprint": "{}", "status": "known",
                                                "runs": ["case"]}}])",
                              name));
  const IndexLine single{.folder = "b-single", .verdict = "invalid", .failures = {{name, "new"}}};
  ASSERT_TRUE(append_index(root_ / "runs", single).ok());
  const ResultIndex index = scan();
  using ::testing::Pair;
  EXPECT_THAT(index.certificates.at(0).statuses, ElementsAre(Pair(name, FailureStatus::kKnown)));
  EXPECT_THAT(index.runs.at(0).statuses, ElementsAre(Pair(name, FailureStatus::kKnown)));
  EXPECT_THAT(index.runs.at(1).statuses, ElementsAre(Pair(name, FailureStatus::kNew)));
  EXPECT_TRUE(index.runs.at(2).statuses.empty());
  for (const char* status : {">known<", ">new<", ">not triaged<"})
    EXPECT_THAT(index_html(index), HasSubstr(status));
}

TEST(IndexPage, ACoarserRecordedFingerprintCoversAFinerOne) {
  IndexEntry run{.fingerprints = {"isolation/G1a", "stale-read"}};
  take_failure_statuses({{"isolation", FailureStatus::kKnown}}, run);
  EXPECT_THAT(run.statuses, ElementsAre(::testing::Pair("isolation/G1a", FailureStatus::kKnown)));
}

TEST_F(IndexScan, FoldsAShardIntoItsMergeAndNoOther) {
  add_certificate("merged", "valid", "../one/runs/a", R"("shard": "")");
  add_certificate("one", "vacuous", "runs/a", R"("shard": "1/2")");
  add_certificate("other", "vacuous", "runs/a", R"("shard": "2/2")");
  add_certificate("wrong", "invalid", "runs/a", R"("shard": "2/2")");
  const ResultIndex index = scan();
  ASSERT_EQ(index.certificates.size(), 3U);
  EXPECT_EQ(index.certificates[0].state, EntryState::kValid);
  EXPECT_THAT(index.certificates[0].shards, ElementsAre("one"));
  EXPECT_EQ(index.certificates[1].state, EntryState::kUnfinished);
  EXPECT_EQ(index.certificates[2].state, EntryState::kInvalid);
  EXPECT_THAT(index_html(index), HasSubstr(R"(merge of 1 part: <a href="one/certificate.html")"));
}

TEST_F(IndexScan, KeepsSimulatedLatenciesApartAndLabelsThem) {
  add_run("real");
  const std::string path = add_run("simulated").spec_path();
  ASSERT_TRUE(write_file(path, read_file(path)->insert(1, R"("backend": "sim",)")).ok());
  const ResultIndex index = scan();
  EXPECT_THAT(version_trends(index).at("raft").at(0).read_us, ElementsAre(406));
  EXPECT_THAT(version_trends(index).at("raft (simulated)").at(0).read_us, ElementsAre(406));
  EXPECT_THAT(index_html(index), HasSubstr("These times are simulated"));
  EXPECT_THAT(index_html(index), HasSubstr("406 us (sim)"));
}

TEST(IndexPage, TrendsFollowVersionsInTimeAndMeasureOnlyValidRuns) {
  ResultIndex index;
  for (const int us : {300, 100, 200})
    index.runs.push_back(
        {.state = EntryState::kValid, .store = "s", .version = "z", .read_us = us});
  for (const char* version : {"a", "z"})
    index.runs.push_back(
        {.state = EntryState::kInvalid, .store = "s", .version = version, .read_us = 900});
  EXPECT_EQ(version_trends(index).at("s").at(1).version, "a");
  EXPECT_THAT(trends_html(index), HasSubstr("3 valid, 1 invalid"));
  EXPECT_THAT(trends_html(index), HasSubstr("200 us (100 us to 300 us)"));
}

TEST(IndexPage, TrendsCompareOnlyTheTestsThatVersionsShare) {
  ResultIndex index;
  const std::tuple<const char*, const char*, int> runs[] = {
      {"a", "churn", 100}, {"a", "fill", 9000}, {"b", "churn", 110}, {"c", "set", 5000}};
  for (const auto& [version, test, us] : runs)
    index.runs.push_back({.state = EntryState::kValid,
                          .store = "s",
                          .version = version,
                          .test = test,
                          .read_us = us});
  const auto trends = version_trends(index).at("s");
  EXPECT_THAT(trends.at(0).read_us, ElementsAre(100));
  EXPECT_THAT(trends.at(1).read_us, ElementsAre(110));
  EXPECT_THAT(trends.at(2).read_us, ElementsAre());
}

TEST(IndexPage, BeginsWithTheLastNightAndSaysWhatIsGone) {
  ResultIndex index{.runs = {{.state = EntryState::kInvalid,
                              .started = "2026-01-01T02:00:00Z",
                              .store = "s",
                              .fingerprints = {"stale-read"}}},
                    .certificates = {{.state = EntryState::kVacuous,
                                      .reason = "older",
                                      .started = "2026-01-02T02:00:00Z",
                                      .store = "s"}}};
  EXPECT_THAT(index_html(index), Not(HasSubstr("not seen since")))
      << "a vacuous night shows nothing";
  index.certificates.push_back({.state = EntryState::kValid,
                                .reason = "newest",
                                .started = "2026-01-03T02:00:00Z",
                                .store = "s"});
  const std::string page = index_html(index);
  EXPECT_THAT(page, HasSubstr("not seen since<br>2026-01-01</span><br>in 1 certificate"));
  EXPECT_LT(page.find(">newest<"), page.find("<h2>"));
  EXPECT_GT(page.find(">older<"), page.find("<h2>"));
}

TEST(IndexPage, StoredTextStaysText) {
  const std::string text = "\"><img>";
  const IndexEntry entry{.folder = "a:b #\"",
                         .reason = text,
                         .started = text,
                         .store = text,
                         .version = text,
                         .test = text,
                         .fingerprints = {text}};
  const std::string page = index_html({{entry}, {entry}});
  EXPECT_THAT(page, Not(HasSubstr("<img>")));
  EXPECT_THAT(page, HasSubstr("href=\"a%3Ab%20%23%22/\""));
}

TEST(IndexPage, FiltersAndSortsTenThousandRunsInChromium) {
  if (!has_chromium()) GTEST_SKIP() << "chromium is not on PATH";
  ResultIndex index;
  for (int seed = 1; seed <= 10'000; ++seed)
    index.runs.push_back({.state = seed % 1000 == 0 ? EntryState::kInvalid : EntryState::kValid,
                          .store = seed % 3 == 0 ? "etcd" : "raft",
                          .test = "bank",
                          .seed = seed,
                          .negative_control = seed == 9000,
                          .read_us = seed});
  index.runs.back().read_us.reset();
  const auto shown =
      load_in_chromium(fmt::format("{}<script>{}</script>", index_html(index),
                                   *read_file(source_dir() + "/results/index/page_test.js")));
  ASSERT_TRUE(shown.ok()) << shown.error().message;
  EXPECT_THAT(*shown, HasSubstr("[loaded: 100 of 10000 shown: 10000 9999 9998]"
                                "[more: 200 of 10000 shown: 10000 9999 9998]"
                                "[fastest: 100 of 10000 shown: 1 2 3]"
                                "[slowest: 100 of 10000 shown: 9999 9998 9997]"
                                "[invalid: 9 of 9 shown: 8000 7000 6000]"
                                "[filtered: 2 of 2 shown: 6000 3000]"
                                "[empty: 0 of 0 shown: ]"));
}

}  // namespace
}  // namespace assay
