#include "harness/suite/recording/retention.h"

#include <gtest/gtest.h>

#include "harness/plan/describe.h"
#include "results/files/files.h"
#include "results/stored/store.h"
#include "results/testing/temp_folder.h"

namespace assay {
namespace {

class StoredRuns : public ::testing::Test {
 protected:
  CertificateCell add_run(const std::string& word, Safety stored = Safety::kValid) {
    const auto run = RunFolder::create(suite_ / "runs", {}, 0);
    EXPECT_TRUE(run->write("spec.json", "{}").ok());
    EXPECT_TRUE(write_file(run->history_path(), std::string(200'000, 'x')).ok());
    EXPECT_TRUE(run->write_verdict({.name = "run", .safety = stored}, History()).ok());
    return {.run_folder = "runs/" + run->name(),
            .history_hash = *hash_file(run->history_path()),
            .evidence = {.completion = parse_status(word).value_or(Status::kFailed)}};
  }
  RunFolder open(const CertificateCell& record) const {
    return *RunFolder::open(suite_ / record.run_folder, "");
  }
  bool has_history(const CertificateCell& record) const {
    return std::filesystem::exists(open(record).history_path());
  }

  TempFolder suite_;
};

TEST_F(StoredRuns, TheOldestValidRunIsPrunedFirst) {
  const std::vector runs = {add_run("valid"), add_run("valid"), add_run("valid")};
  const uint64_t limit = disk_usage(open(runs[0]).path()) * 2;
  for (const char* session : {"first", "resumed"}) {
    Retention retention(suite_.path(), limit);
    for (const CertificateCell& run : runs) ASSERT_TRUE(retention.add(run).ok());
    EXPECT_EQ(open(runs[0]).pruned_hash(), runs[0].history_hash) << session;
    EXPECT_TRUE(has_history(runs[1]) && has_history(runs[2])) << session;
  }
}

TEST_F(StoredRuns, OnlyValidRunsOfTheTargetArePruned) {
  std::vector runs = {add_run("valid"), add_run("valid", Safety::kInvalid)};
  runs[0].control_for = Guarantee::kLinearizableReads;
  for (const char* word : {"invalid", "blocked", "unknown", "vacuous", "failed"})
    runs.push_back(add_run(word));
  Retention retention(suite_.path(), 0);
  for (const CertificateCell& run : runs) {
    ASSERT_TRUE(retention.add(run).ok());
    EXPECT_TRUE(has_history(run)) << to_string(run.status());
  }
}

TEST_F(StoredRuns, CompressionKeepsTheHashAndTruncationIsAnError) {
  const CertificateCell record = add_run("valid");
  ASSERT_TRUE(open(record).compress_history().ok());
  const std::string path = open(record).history_path();
  EXPECT_TRUE(path.ends_with(".zst"));
  EXPECT_EQ(*hash_history(path), record.history_hash);
  std::filesystem::resize_file(path, std::filesystem::file_size(path) - 1);
  EXPECT_FALSE(hash_history(path).ok());
}

TEST_F(StoredRuns, FailedCompressionKeepsThePlainHistory) {
  const CertificateCell record = add_run("valid");
  std::filesystem::create_symlink("/dev/full", open(record).file("history.jsonl.zst"));
  ASSERT_FALSE(open(record).compress_history().ok());
  EXPECT_EQ(*hash_file(open(record).file("history.jsonl")), record.history_hash);
}

}  // namespace
}  // namespace assay
